// The frame of the page: navigation, sign-in, and the view that the address names.
import { Application, Applications } from './applications.js';
import { backoffMillis, call, setEnvironment, setToken, shared, toBase64, update, useApi, useShared } from './api.js';
import { Change, Changes } from './changes.js';
import { Client, Clients } from './clients.js';
import { Comparison, Configs, Processes, Release, Releases, Rollouts, Sources } from './configs.js';
import { Age, Outage, isOld } from './connection.js';
import { hasDrafts } from './drafts.js';
import { EditDialog } from './edit.js';
import { Config } from './editor.js';
import { Job, Jobs, Partitioner, Partitioners } from './jobs.js';
import { Leaders, Lock, Locks } from './locks.js';
import { Overview } from './overview.js';
import { EditingSwitch, Heading, Icon, Notice, RECIPES, html, number, to } from './parts.js';
import { DeadLetter, Queue, Queues } from './queues.js';
import { Rollout } from './rollouts.js';
import { SearchBox } from './search.js';
import { Service, Services } from './services.js';
import { Tree } from './tree.js';

const { useEffect, useRef, useState } = preactHooks;

/** The other views need the health and the counts only for the frame. */
const FRAME_EVERY_MILLIS = 4000;

const TABS = {
  '': 'Overview',
  applications: 'Applications',
  ...Object.fromEntries(Object.values(RECIPES).map(({ list, title }) => [list, title])),
  clients: 'Clients',
  tree: 'Tree',
  changes: 'Changes',
};

/** For each view: its component and its tab. */
const VIEWS = new Map([
  ['', [Overview, '']],
  ['applications', [Applications, 'applications']],
  ['application', [Application, 'applications']],
  ['locks', [Locks, 'locks']],
  ['lock', [Lock, 'locks']],
  ['leaders', [Leaders, 'leaders']],
  ['leader', [Lock, 'leaders']],
  ['jobs', [Jobs, 'jobs']],
  ['job', [Job, 'jobs']],
  ['queues', [Queues, 'queues']],
  ['queue', [Queue, 'queues']],
  ['letter', [DeadLetter, 'queues']],
  ['partitions', [Partitioners, 'partitions']],
  ['partitioner', [Partitioner, 'partitions']],
  ['services', [Services, 'services']],
  ['service', [Service, 'services']],
  ['configuration', [Configs, 'configuration']],
  ['config', [Config, 'configuration']],
  ['sources', [Sources, 'configuration']],
  ['comparison', [Comparison, 'configuration']],
  ['releases', [Releases, 'configuration']],
  ['release', [Release, 'configuration']],
  ['processes', [Processes, 'configuration']],
  ['rollouts', [Rollouts, 'configuration']],
  ['rollout', [Rollout, 'configuration']],
  ['clients', [Clients, 'clients']],
  ['client', [Client, 'clients']],
  ['tree', [Tree, 'tree']],
  ['changes', [Changes, 'changes']],
  ['change', [Change, 'changes']],
]);

const COLORS = {
  good: 'Healthy',
  weak: 'Needs attention',
  bad: 'Failed or unsafe',
  holds: 'Holds or leads',
  changed: 'New value',
};

function useAddress() {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    addEventListener('hashchange', () => setHash(location.hash));
    setHash(location.hash);
  }, []);
  const [, name, query] = /^#?\/?([^?]*)\??(.*)$/s.exec(hash);
  return { name: VIEWS.has(name) ? name : '', parameters: Object.fromEntries(new URLSearchParams(query)) };
}

/** Asks who the user is until the server answers. Returns the last problem. */
function useIdentity() {
  const { me, token, offline, revision } = useShared();
  const [problem, setProblem] = useState();
  useEffect(() => {
    let timer;
    let ended = false;
    async function ask(failures) {
      const { data, problem } = await call('me');
      if (ended) return;
      setProblem(problem);
      if (data) update({ me: data });
      else timer = setTimeout(ask, backoffMillis(failures + 1), failures + 1);
    }
    if (!me || (offline && !me.mayView)) ask(0);
    return () => {
      ended = true;
      clearTimeout(timer);
    };
  }, [me, token, offline && me, revision]);
  return problem;
}

function SignIn({ me }) {
  const [problem, setProblem] = useState();
  async function submit(event) {
    event.preventDefault();
    const { user, secret } = Object.fromEntries(new FormData(event.currentTarget));
    // Only this request may carry an unchecked password, because each failure delays further logins.
    const authorization = user ? `Basic ${toBase64(`${user}:${secret}`)}` : `Bearer ${secret}`;
    const { data, problem } = await call('sign-in', {}, authorization);
    if (data) setToken(data);
    setProblem(problem);
  }
  return html`<${Heading} title="Sign in" />
    ${
      shared.signInEnded &&
      html`<${Notice}>
      Your sign-in has ended. ${hasDrafts() && 'Sign in again to continue with your unpublished changes.'}
    <//>`
    }
    <section class="narrow">
      <form class="stacked" onSubmit=${submit}>
        <p>${
          me.identities.length > 0 && !me.mayView
            ? `${me.identities.join(', ')} does not have the role viewer. An admin can add it to auth.viewers.`
            : 'Use a password or a token of this ensemble. You need the role viewer, or operator to edit.'
        }</p>
        <label>User (empty for a token) <input name="user" autocomplete="username" /></label>
        <label>Password or token <input name="secret" type="password"
          autocomplete="current-password" required /></label>
        ${problem && html`<p class="problem" role="alert">${problem}</p>`}
        <button class="primary">Sign in</button>
        ${
          shared.signInEnded &&
          me.mayView &&
          html`<button type="button" onClick=${() => setToken(null)}>
            Continue without signing in
          </button>`
        }
      </form>
    </section>`;
}

async function signOut() {
  if (hasDrafts() && !confirm('Sign out and discard your unpublished changes?')) return;
  await call('sign-out', {});
  update({ drafts: {} });
  setToken(null);
}

function Navigation({ tab, overview, summary }) {
  const tallies = Object.fromEntries(
    Object.entries(summary?.tallies ?? {}).map(([kind, tally]) => [RECIPES[kind].list, tally]),
  );
  if (overview) {
    tallies.clients = { recipes: overview.sessions };
    tallies[''] = {
      findings: overview.warnings.length + Object.values(tallies).reduce((sum, each) => sum + (each.findings ?? 0), 0),
    };
  }
  return html`<nav aria-label="Views">
    ${Object.entries(TABS).map(
      ([each, title]) => html`<a href=${to(each)} class=${each === 'clients' ? 'apart' : ''}
        aria-current=${each === tab ? 'page' : undefined}>
      <${Icon} name=${each} /><span class="name">${title}</span>
      ${
        tallies[each]?.findings > 0 &&
        html`<span class="flag" title="Needs attention"><span class="hidden">, needs attention</span></span>`
      }
      ${tallies[each]?.recipes >= 0 && html`<span class="count">${number(tallies[each].recipes)}</span>`}
    </a>`,
    )}
  </nav>`;
}

/** The page of one thing belongs to its environment, so a switch leads to the list. */
function Environments({ summary, tab }) {
  const { environment } = useShared();
  const paths = [...new Set([environment, ...(summary?.environments ?? [])])].filter((path) => path.length > 1);
  function choose({ target }) {
    setEnvironment(target.value);
    if (tab !== 'applications') location.hash = to(tab);
  }
  return (
    paths.length > 0 &&
    html`<select aria-label="Environment" value=${environment} onChange=${choose}>
      <option value="">All environments</option>
      ${paths.sort().map((path) => html`<option value=${path}>${path}</option>`)}
    </select>`
  );
}

function App() {
  const { me, token, signInEnded, paused, edit, revision, announcement } = useShared();
  const { name, parameters } = useAddress();
  const [View, tab] = VIEWS.get(name);
  const problem = useIdentity();
  const [signsIn, setSignsIn] = useState(false);
  const main = useRef();
  const isDetail = name !== tab;
  const subject = isDetail ? (parameters.path ?? parameters.id ?? parameters.name ?? '') : '';
  const page = name + subject;
  const shownPage = useRef(page);
  const everyMillis = name === '' ? undefined : FRAME_EVERY_MILLIS;
  const overview = useApi(me?.mayView ? 'overview' : null, { environment: '' }, everyMillis);
  const summary = useApi(me?.mayView ? 'summary' : null, {}, everyMillis);

  useEffect(() => setSignsIn(false), [me, page]);
  useEffect(() => {
    document.title = `${subject || TABS[tab]} · Quorate`;
    if (shownPage.current !== page) {
      shownPage.current = page;
      main.current.focus({ preventScroll: true }); // a screen reader continues with the new view
      scrollTo(0, 0);
    }
  }, [page]);

  return html`<div class=${isOld(shared, overview) ? 'frame old' : 'frame'}>
    <div class="side">
      <button class="skip" onClick=${() => main.current.focus()}>Skip to the content</button>
      <a class="brand" href=${to('')}><img src="console/icon.svg" alt="" />Quorate</a>
      <${Navigation} tab=${tab} overview=${overview.data} summary=${summary.data} />
    </div>
    <header>
      ${me?.mayView && html`<${SearchBox} />`}
      ${
        me &&
        html`<div class="tools">
        <${Environments} summary=${summary.data} tab=${tab} />
        <${Age} overview=${overview} />
        ${
          me.mayView &&
          html`<button onClick=${() => update({ paused: !paused, revision: revision + (paused ? 1 : 0) })}>
          ${paused ? 'Resume' : 'Pause'}
        </button>`
        }
        <${EditingSwitch} />
        ${
          token
            ? html`<button onClick=${signOut}>Sign out</button>`
            : me.mayView && !me.mayEdit && html`<button onClick=${() => setSignsIn(true)}>Sign in</button>`
        }
      </div>`
      }
    </header>
    <main ref=${main} tabindex="-1">
      <p class=${announcement ? 'announcement' : 'hidden'} role="status">${announcement}</p>
      <${Outage} overview=${overview} problem=${problem} />
      ${!me && !problem && html`<p class="note loading">Loading…</p>`}
      ${
        me &&
        (me.mayView && !signsIn && !signInEnded
          ? html`<${View} key=${page} parameters=${parameters} view=${name} overview=${overview} summary=${summary} />`
          : html`<${SignIn} me=${me} />`)
      }
      <p class="held" aria-hidden="true">Updates pause while you are in this list.</p>
      ${edit && html`<${EditDialog} edit=${edit} />`}
    </main>
    <footer>
      <ul aria-label="The meaning of the colors">
        ${Object.entries(COLORS).map(([tone, meaning]) => html`<li><span class=${`dot ${tone}`} />${meaning}</li>`)}
      </ul>
      ${me && html`<p>Server ${me.server}${me.identities.map((identity) => ` · ${identity}`)}</p>`}
    </footer>
  </div>`;
}

/** A new identity starts with a new frame, so that it sees no data of the last one. */
const Root = () => html`<${App} key=${String(useShared().me?.identities ?? '')} />`;

const app = document.getElementById('app');
app.replaceChildren();
preact.render(html`<${Root} />`, app);
