// The frame of the page: navigation, sign-in, and the view that the address names.
import { call, toBase64, update, useShared } from './api.js';
import { Change, Changes } from './changes.js';
import { EditDialog, EditingSwitch } from './edit.js';
import { Overview } from './overview.js';
import { html, to } from './parts.js';
import { Recipes } from './recipes.js';
import { Session, Sessions } from './sessions.js';
import { Largest, Search, Tree } from './tree.js';

const { useEffect, useRef, useState } = preactHooks;

const TABS = { '': 'Overview', recipes: 'Recipes', sessions: 'Sessions', tree: 'Tree', changes: 'Changes' };

/** For each view: its component and its tab. */
const VIEWS = new Map([
  ['', [Overview, '']],
  ['recipes', [Recipes, 'recipes']],
  ['sessions', [Sessions, 'sessions']],
  ['session', [Session, 'sessions']],
  ['tree', [Tree, 'tree']],
  ['search', [Search, 'tree']],
  ['largest', [Largest, 'tree']],
  ['changes', [Changes, 'changes']],
  ['change', [Change, 'changes']],
]);

function useAddress() {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    addEventListener('hashchange', () => setHash(location.hash));
    setHash(location.hash);
  }, []);
  const [, name, query] = /^#?\/?([^?]*)\??(.*)$/s.exec(hash);
  return { name: VIEWS.has(name) ? name : '', parameters: Object.fromEntries(new URLSearchParams(query)) };
}

/** Returns the problem, if the server does not accept this login. */
async function signIn(authorization) {
  update({ authorization, editing: null });
  const { data, problem } = await call('me');
  update(data ? { me: data } : { authorization: null });
  return problem;
}

function SignIn({ me }) {
  const [problem, setProblem] = useState();
  async function submit(event) {
    event.preventDefault();
    const { user, secret } = Object.fromEntries(new FormData(event.currentTarget));
    setProblem(await signIn(user ? 'Basic ' + toBase64(user + ':' + secret) : 'Bearer ' + secret));
  }
  return html`<h1>Sign in</h1>
    <p>${me.identities.length > 0
      ? `${me.identities.join(', ')} does not have the role viewer. An admin can add it to auth.viewers.`
      : 'Use a password or a token of this ensemble. You need the role viewer.'}</p>
    <form class="stacked" onSubmit=${submit}>
      <label>User (empty for a token) <input name="user" autocomplete="username" /></label>
      <label>Password or token <input name="secret" type="password" autocomplete="current-password" required /></label>
      ${problem && html`<p class="problem" role="alert">${problem}</p>`}
      <button class="primary">Sign in</button>
    </form>`;
}

function App() {
  const { me, authorization, paused, edit, revision, announcement } = useShared();
  const { name, parameters } = useAddress();
  const [View, tab] = VIEWS.get(name);
  const [problem, setProblem] = useState();
  const [signsIn, setSignsIn] = useState(false);
  const main = useRef();
  const subject = ['tree', 'session', 'change'].includes(name) ? (parameters.path ?? parameters.id ?? '') : '';
  const page = name + subject;
  const shownPage = useRef(page);

  useEffect(() => void signIn(null).then(setProblem), []);
  useEffect(() => setSignsIn(false), [me, page]);
  useEffect(() => {
    document.title = `${subject || TABS[tab]} · Quorate`;
    if (shownPage.current !== page) {
      shownPage.current = page;
      main.current.focus({ preventScroll: true }); // a screen reader continues with the new view
      scrollTo(0, 0);
    }
  }, [page]);

  return html`
    <header>
      <button class="skip" onClick=${() => main.current.focus()}>Skip to the content</button>
      <a class="brand" href=${to('')}><img src="console/icon.svg" alt="" />Quorate</a>
      <nav aria-label="Views">
        ${Object.entries(TABS).map(([each, title]) => html`<a href=${to(each)} aria-current=${each === tab ? 'page' : undefined}>${title}</a>`)}
      </nav>
      ${me && html`<div class="tools">
        <span class="note">On server ${me.server}${me.identities.map((identity) => ' · ' + identity)}</span>
        <button onClick=${() => update({ paused: !paused, revision: revision + (paused ? 1 : 0) })}>
          ${paused ? 'Resume updates' : 'Pause updates'}
        </button>
        <${EditingSwitch} />
        ${authorization
          ? html`<button onClick=${() => signIn(null)}>Sign out</button>`
          : me.mayView && !me.mayEdit && html`<button onClick=${() => setSignsIn(true)}>Sign in</button>`}
      </div>`}
    </header>
    <main ref=${main} tabindex="-1">
      <p class=${announcement ? 'announcement' : 'hidden'} role="status">${announcement}</p>
      ${problem && html`<p class="problem" role="alert">${problem}</p>`}
      ${me && (me.mayView && !signsIn
        ? html`<${View} key=${page + me.identities} parameters=${parameters} />`
        : html`<${SignIn} me=${me} />`)}
      <p class="held" aria-hidden="true">Updates pause while you are in this list.</p>
      ${edit && html`<${EditDialog} edit=${edit} />`}
    </main>`;
}

preact.render(html`<${App} />`, document.getElementById('app'));
