// The connection to the server, and the state that all views share.
const { useEffect, useReducer, useState } = preactHooks;

const PAUSE_MILLIS_MAX = 30_000;

/** A server answers or closes the connection within five seconds, unless it is frozen. */
const TIMEOUT_MILLIS = 6000;
const RETRY_MILLIS_MIN = 500;
const RETRY_MILLIS_MAX = 8000;

/** An update must not take away a link that the user is about to follow. See also .held in style.css. */
const IN_USE = 'main table a:focus-visible, .journal:hover';

/** The key of the sign-in token in the browser's storage. A proxy can serve several consoles at one origin. */
const TOKEN = `quorate-sign-in:${location.pathname}`;

const ENVIRONMENT = `quorate-environment:${location.pathname}`;

export const shared = {
  me: null,
  token: withStorage((storage) => storage.getItem(TOKEN)),
  signInEnded: false, // whether the server has refused the last token
  drafts: {}, // only in memory, because a text can contain secrets; see drafts.js
  sent: {}, // the drafts of each rollout, in case it is rolled back
  environment: withStorage((storage) => storage.getItem(ENVIRONMENT)) ?? '', // a path, or empty for all
  editing: null, // { permit, untilMillis }
  edit: null, // the edit whose dialog is open
  paused: false,
  offline: false, // whether the server has stopped answering
  revision: 0, // grows when all views must load again
  announcement: '',
};

const subscribers = new Set();
const loadTimes = new Map(); // for each use of useApi that has data
let serverMillis = Date.now();

export function update(changes) {
  Object.assign(shared, changes);
  for (const notify of subscribers) notify();
}

function withStorage(action) {
  try {
    return action(localStorage);
  } catch {
    return null; // the user has blocked it, so a reload signs out
  }
}

/** Continues with another sign-in, or with none if the token is null. */
export function setToken(token, signInEnded = false) {
  withStorage((storage) => (token ? storage.setItem(TOKEN, token) : storage.removeItem(TOKEN)));
  update({ token, signInEnded, me: null, editing: null, edit: null });
}

export function setEnvironment(environment) {
  withStorage((storage) => storage.setItem(ENVIRONMENT, environment));
  update({ environment });
}

// Another tab has signed in or out.
addEventListener('storage', ({ key, newValue }) => {
  if (key === TOKEN) update({ token: newValue, signInEnded: false, me: null, editing: null, edit: null });
});

export function useShared() {
  const [, notify] = useReducer((count) => count + 1, 0);
  useEffect(() => {
    subscribers.add(notify);
    notify(); // an update may have come between the rendering and this effect
    return () => subscribers.delete(notify);
  }, []);
  return shared;
}

/** The time of the server at its last answer. Durations must not grow while the data is old. */
export const now = () => serverMillis;

/** When the oldest data on the page was loaded, by the clock of the browser; 0 if the page has no data. */
export const loadedMillis = () => (loadTimes.size === 0 ? 0 : Math.min(...loadTimes.values()));

export const reload = () => update({ revision: shared.revision + 1 });

document.addEventListener('visibilitychange', () => !document.hidden && !shared.paused && reload());

export function queryOf(parameters) {
  const given = Object.entries(parameters).filter(([, value]) => (value ?? '') !== '');
  return given.length === 0 ? '' : `?${new URLSearchParams(given).toString().replaceAll('%2F', '/')}`;
}

function setOffline(offline) {
  // When the server is back, all views load at once instead of after their backoff.
  if (offline !== shared.offline) update({ offline, revision: shared.revision + (offline ? 0 : 1) });
}

async function problemOf(response, isProbe) {
  const transient = response.status >= 500;
  if (response.headers.get('Content-Type') !== 'application/problem+json') {
    return { problem: `A proxy answered with the status ${response.status}.`, transient };
  }
  const { code, detail } = await response.json();
  if (isProbe) setOffline(false);
  // A view that has reached a limit is expensive, so it must not be repeated soon.
  return { problem: detail, code, transient, pauseMillis: code === 'limit-reached' ? PAUSE_MILLIS_MAX : 0 };
}

/** Resolves to { data, problem, code, pauseMillis, transient }. Never rejects. */
export async function call(method, body, authorization) {
  const token = !authorization && shared.token;
  const headers = {
    ...(authorization && { Authorization: authorization }),
    ...(token && { 'Quorate-Sign-In': token }),
    ...(shared.editing && { 'Quorate-Permit': shared.editing.permit }),
  };
  const options = body
    ? { method: 'POST', headers: { ...headers, 'Content-Type': 'application/json' }, body: JSON.stringify(body) }
    : { headers };
  // Only these decide, or one failing method would switch the page off and on in a loop.
  const isProbe = method === 'me' || method === 'overview';
  try {
    const response = await fetch(`console/api/${method}`, { ...options, signal: AbortSignal.timeout(TIMEOUT_MILLIS) });
    if (response.status === 401 && token && token === shared.token) setToken(null, true);
    if (!response.ok) return await problemOf(response, isProbe);
    const result = await response.json();
    if (method.startsWith('v1/')) return { data: result };
    serverMillis = result.nowMillis;
    if (isProbe) setOffline(false);
    return result;
  } catch {
    if (isProbe) setOffline(true);
    const unknown =
      method.startsWith('v1/') || ['publish', 'repair'].includes(method) ? ' It may have made the change.' : '';
    return { problem: `This server does not answer.${unknown}`, transient: true };
  }
}

/** Returns the pause after some failures in a row. */
export const backoffMillis = (failures) => Math.min(RETRY_MILLIS_MAX, RETRY_MILLIS_MIN * 2 ** (failures - 1));

/**
 * Calls a method again and again while the page is visible. After a problem, the last data stays.
 * With everyMillis = 0, it stops at the first answer. It calls nothing if the method is null.
 */
export function useApi(method, parameters = {}, everyMillis = 2000) {
  const { revision, environment } = useShared();
  const address = method && method + queryOf({ ...parameters, environment: parameters.environment ?? environment });
  const [state, setState] = useState({});
  const [self] = useState({});
  useEffect(() => () => loadTimes.delete(self), [address]);
  useEffect(() => {
    let timer;
    let ended = false;
    let failures = 0;
    let lastPauseMillis = 0;
    async function load(isFirst) {
      const isHeld = shared.paused || document.hidden || (method !== 'overview' && document.querySelector(IN_USE));
      const wanted = isFirst || failures > 0 || !isHeld;
      const { data, problem, code, transient, nowMillis, pauseMillis = 0 } = wanted ? await call(address) : {};
      if (ended) return;
      if (data && everyMillis > 0) loadTimes.set(self, Date.now());
      if (wanted) {
        const answer = { address, problem, code };
        setState((last) => ({ ...(data ? { data, nowMillis } : last.address === address && last), ...answer }));
      }
      failures = transient ? failures + 1 : 0;
      if (failures > 0 || everyMillis > 0) {
        const wait = failures > 0 ? backoffMillis(failures) : everyMillis;
        // One slow answer of a cold server must not freeze a live view.
        const pause = data ? Math.min(pauseMillis, lastPauseMillis) : pauseMillis;
        lastPauseMillis = pauseMillis;
        timer = setTimeout(load, Math.max(wait, Math.min(pause, PAUSE_MILLIS_MAX)));
      }
    }
    if (address) load(true);
    return () => {
      ended = true;
      clearTimeout(timer);
    };
  }, [address, revision, everyMillis]);
  return state.address === address ? state : {};
}

export const toBase64 = (text) =>
  btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(''));

export const fromBase64 = (base64) =>
  new TextDecoder('utf-8', { ignoreBOM: true }).decode(Uint8Array.from(atob(base64), (c) => c.charCodeAt(0)));
