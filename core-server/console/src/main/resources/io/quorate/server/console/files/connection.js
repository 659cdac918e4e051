// How old the data is, and where to go if this server does not answer.
import { loadedMillis, reload, useShared } from './api.js';
import { Icon, clock, duration, html } from './parts.js';

const { useEffect, useReducer, useRef } = preactHooks;

const isLoopback = (host) => /^(localhost|127\.[\d.]+|\[?::1\]?)$/.test(host);
const hostOf = (server) => server.address.replace(/:\d+$/, '');
const ownOf = (overview, me) => overview.data?.servers.find((server) => server.id === me?.server);

/** A server without a quorum answers, but does not learn what the others write. */
const isCutOff = (overview, me) => ownOf(overview, me)?.report.status.serving === false;

/** Whether the page may differ from the ensemble. Then it shows nothing as healthy. */
export const isOld = ({ offline, paused, me }, overview) =>
  offline || paused || Boolean(overview.problem) || isCutOff(overview, me);

function useAge() {
  const [, tick] = useReducer((count) => count + 1, 0);
  useEffect(() => {
    const timer = setInterval(tick, 1000);
    return () => clearInterval(timer);
  }, []);
  return loadedMillis() > 0 && duration(Date.now() - loadedMillis());
}

export function Age({ overview }) {
  const state = useShared();
  const age = useAge();
  const tone = state.offline || overview.problem ? 'bad' : isOld(state, overview) ? '' : 'good';
  return (
    age &&
    html`<span class="age">
      <span class=${`dot ${tone}`} />${state.paused ? 'Paused, updated' : 'Updated'} ${age} ago
    </span>`
  );
}

/**
 * Returns the address of the console of another server as this browser would reach it, or null if
 * that console listens only on the loopback address of another machine.
 */
function consoleOf(server, own) {
  const { host, port, local, tls } = server.report.console;
  const isDirect = Number(location.port) === own.report.console?.port; // a tunnel or a proxy often has another port
  const isBeside = hostOf(server) === hostOf(own) || [server, own].map(hostOf).every(isLoopback);
  if (local && !(isBeside && isDirect && isLoopback(location.hostname))) return null;
  const hasSameAddress = host === own.report.console?.host; // quorate init gives each local server its own
  const name =
    (local && hasSameAddress) || (!host && isBeside && isDirect) ? location.hostname : host || hostOf(server);
  const scheme = { OFF: 'http:', REQUIRED: 'https:' }[tls] ?? location.protocol;
  return `${scheme}//${name.includes(':') && !name.startsWith('[') ? `[${name}]` : name}:${port}/${location.hash}`;
}

function Others({ servers, own }) {
  if (servers.length === 0) return null;
  return html`<ul class="others" aria-label="Other servers">
    ${servers.map((server) => {
      const address = consoleOf(server, own);
      const { port } = server.report.console;
      return html`<li>${
        address
          ? html`<a class="button" href=${address} title=${address}>Open server ${server.id}</a>`
          : html`Server ${server.id} needs a tunnel to port ${port} of ${hostOf(server)}.`
      }</li>`;
    })}
  </ul>`;
}

/** The banner above every view while the data may be old. The problem is that of the first request. */
export function Outage({ overview, problem }) {
  const { me, offline } = useShared();
  const age = useAge();
  const known = useRef(new Map()); // a server that is silent now may answer the browser
  const servers = overview.data?.servers ?? [];
  for (const server of servers) {
    if (server.report?.console) known.current.set(server.id, server);
  }
  const own = ownOf(overview, me);
  const others = servers
    .filter(({ id }) => id !== me?.server && known.current.has(id))
    .map(({ id }) => known.current.get(id));
  const name = me ? `Server ${me.server}` : 'The server';

  const failure = offline ? `${name} does not answer.` : me ? overview.problem : problem;
  if (failure) {
    return html`<div class="outage">
      <${Icon} name="bad" />
      <div>
        <p role="alert"><strong>${failure}</strong></p>
        <p>${age && `The data on this page is ${age} old, from ${clock(loadedMillis())}. `}The page keeps trying.</p>
      </div>
      <${Others} servers=${others} own=${own} />
      <button onClick=${reload}>Try now</button>
    </div>`;
  }
  return (
    isCutOff(overview, me) &&
    html`<div class="outage">
    <${Icon} name="bad" />
    <div>
      <p role="alert"><strong>${name} does not serve clients.</strong></p>
      <p>This page shows its last state, which may be old. The reason: ${own.report.status.reason}.</p>
    </div>
    <${Others} servers=${others} own=${own} />
  </div>`
  );
}
