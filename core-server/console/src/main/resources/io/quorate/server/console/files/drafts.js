// The unpublished changes of the configuration, and the dialog that makes a release.
import { call, reload, shared, toBase64, update, useShared } from './api.js';
import { EditingSwitch, announce } from './edit.js';
import { Badge, Difference, Note, RecipeLink, count, html, toRecipe } from './parts.js';

const { useEffect, useRef, useState } = preactHooks;

const RETRY_MILLIS = 2000;

/** A draft outlives a sign-in that ends, but the next user must not see it. */
const owner = () => `of ${shared.me?.identities}`;

/**
 * Returns the drafts by their paths. A draft is { root, key, text, base, revision }. Its text is null for a deletion.
 * The base is the stored text from which the user started, and the revision belongs to the base.
 */
export const drafts = () => shared.drafts[owner()] ?? {};

const draftsIn = (root) => Object.values(drafts()).filter((draft) => draft.root === root);

export const hasDrafts = () => Object.values(shared.drafts).some((each) => Object.keys(each).length > 0);

export const pathIn = (root, key) => (key ? `${root}/${key}` : root);

/** Discards the draft if it is null. */
export function setDraft(path, draft) {
  const own = { ...drafts(), [path]: draft };
  if (!draft) delete own[path];
  update({ drafts: { ...shared.drafts, [owner()]: own } });
}

function discard(edits) {
  for (const { path } of edits) setDraft(path, null);
}

addEventListener('beforeunload', (event) => hasDrafts() && event.preventDefault());

export const ValueLink = ({ root, name }) =>
  html`<a class="path" href=${toRecipe('CONFIG', pathIn(root, name))}>${name || root}</a>`;

export const ValueLinks = ({ root, keys }) =>
  keys.map((key, index) => html`${index > 0 && ', '}<${ValueLink} root=${root} name=${key} />`);

const CHANGE_LABELS = { create: 'new', change: 'edited', delete: 'deleted' };

export const Differences = ({ root, changes }) =>
  changes.map(
    ({ key, kind, difference }) => html`<div key=${key} class="file">
    <p><${RecipeLink} kind="CONFIG" path=${pathIn(root, key)} /> <${Badge}>${CHANGE_LABELS[kind]}<//></p>
    ${difference.length > 0 && html`<${Difference} lines=${difference} />`}
  </div>`,
  );

/** A release has one root, so each root with drafts has a bar. */
export function DraftBars() {
  useShared();
  return [...new Set(Object.values(drafts()).map((draft) => draft.root))].map((root) => {
    const list = draftsIn(root);
    const edits = () =>
      list.map(({ key, revision, text }) => ({ path: pathIn(root, key), revision, data: text && toBase64(text) }));
    return html`<div key=${root} class="drafts">
      <p class="clamped">
        <strong>${count(list.length, 'unpublished change')}</strong> in ${root}:${' '}
        <${ValueLinks} root=${root} keys=${list.map((draft) => draft.key)} />
      </p>
      <button onClick=${() => confirm('Discard these changes?') && discard(edits())}>Discard all</button>
      <${ReleaseButton} look="primary" title="Review and publish" request=${() => ({ root, edits: edits() })} />
    </div>`;
  });
}

/** The request is a function that returns the root with edits, rollbackTo or undo. Next is the address afterwards. */
export function ReleaseButton({ title, request, look, next }) {
  const [open, setOpen] = useState();
  return (
    shared.me?.mayEdit &&
    html`
    <button class=${look} onClick=${() => setOpen(request())}>${title}</button>
    ${open && html`<${ReleaseDialog} title=${title} request=${open} next=${next} onClose=${() => setOpen(null)} />`}`
  );
}

function ReleaseDialog({ title, request, next, onClose }) {
  const { editing } = useShared();
  const { root, edits } = request;
  const dialog = useRef();
  const [message, setMessage] = useState(edits ? '' : title);
  const [{ data, problem }, setReview] = useState({});
  const [busy, setBusy] = useState(false);
  useEffect(() => {
    dialog.current.showModal();
    review();
  }, []);

  async function review(refusal) {
    const result = await call('review', request);
    setReview({ data: result.data, problem: refusal ?? result.problem });
    if (result.transient && dialog.current) setTimeout(review, RETRY_MILLIS, refusal);
  }

  async function publish(event) {
    event.preventDefault();
    setBusy(true);
    const result = await call('publish', { ...request, message, newest: data.newest });
    if (result.problem) {
      await review(result.problem);
      return setBusy(false);
    }
    onClose();
    discard(edits ?? []);
    announce(result.data ? `Published release ${result.data}` : 'Nothing has changed');
    if (next) location.hash = next;
    reload();
  }

  const isReady = data?.changes.length > 0 && data.obstacles.length === 0;
  return html`<dialog ref=${dialog} aria-labelledby="release-title" onClose=${onClose}
    onClick=${(event) => event.target.closest('a') && onClose()}>
    <h2 id="release-title">${title} <span class="path note">${root}</span></h2>
    ${problem && !data?.obstacles.length && html`<p class="problem" role="alert">${problem}</p>`}
    ${!data && !problem && html`<p class="note loading">Loading…</p>`}
    ${data?.obstacles.map(
      ({ path, text }) => html`<p class="problem" role="alert">
      ${text} <a href=${toRecipe('CONFIG', path)}>Open it</a>
    </p>`,
    )}
    ${data && html`<${Differences} root=${data.root} changes=${data.changes} />`}
    ${data?.changes.length === 0 && data.obstacles.length === 0 && html`<${Note}>This would change nothing.<//>`}
    <form id="release" class="stacked" onSubmit=${publish}>
      <label>Message <input required maxlength="200" placeholder="Why do you make this change?" value=${message}
        onInput=${(event) => setMessage(event.target.value)} /></label>
    </form>
    <p class="buttons">
      <button onClick=${() => dialog.current.close()}>Cancel</button>
      ${!editing && html`<${EditingSwitch} />`}
      <button form="release" class="primary" disabled=${busy || !isReady || !editing}>Publish</button>
    </p>
  </dialog>`;
}
