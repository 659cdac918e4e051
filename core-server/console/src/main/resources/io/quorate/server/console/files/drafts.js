// The unpublished changes of the configuration, and the dialog that makes a release.
import { call, queryOf, reload, shared, toBase64, update, useShared } from './api.js';
import {
  Badge,
  Difference,
  EditingSwitch,
  Note,
  Notice,
  RecipeLink,
  announce,
  count,
  html,
  to,
  toRecipe,
} from './parts.js';

const { useEffect, useRef, useState } = preactHooks;

const RETRY_MILLIS = 2000;
const ASKING_EVERY_MILLIS = 200;
const NO_STAGES = { steps: '', seconds: 30, approval: false };

/** A draft outlives a sign-in that ends, but the next user must not see it. */
const owner = () => `of ${shared.me?.identities}`;

/**
 * Returns the drafts by their paths. A draft is { root, key, text, base, revision }. Its text is null for a deletion.
 * The base is the stored text from which the user started, and the revision belongs to the base.
 */
export const drafts = () => shared.drafts[owner()] ?? {};

const draftsIn = (root) => Object.values(drafts()).filter((draft) => draft.root === root);

export const hasDrafts = () => Object.values(shared.drafts).some((each) => Object.keys(each).length > 0);

export const pathIn = (root, key) => [root, key].filter(Boolean).join('/');

/** Discards the draft if it is null. */
export function setDraft(path, draft) {
  const own = { ...drafts(), [path]: draft };
  if (!draft) delete own[path];
  update({ drafts: { ...shared.drafts, [owner()]: own } });
}

function discard(edits) {
  for (const { path } of edits) setDraft(path, null);
}

/** Returns [path, draft] for each draft that this tab has given to a rollout. */
export const sentDrafts = (id) => shared.sent[id + owner()] ?? [];

addEventListener('beforeunload', (event) => hasDrafts() && event.preventDefault());

export const ValueLink = ({ root, name }) =>
  html`<a class="path" href=${toRecipe('CONFIG', pathIn(root, name))}>${name || root}</a>`;

export const ValueLinks = ({ root, keys }) =>
  keys.map((key, index) => html`${index > 0 && ', '}<${ValueLink} root=${root} name=${key} />`);

const CHANGE_LABELS = { create: 'new', change: 'edited', delete: 'deleted' };

export const Differences = ({ root, changes, labels = CHANGE_LABELS }) =>
  changes.map(
    ({ key, kind, difference }) => html`<div key=${key} class="file">
    <p><${RecipeLink} kind="CONFIG" path=${pathIn(root, key)} /> <${Badge}>${labels[kind]}<//></p>
    ${difference.length > 0 && html`<${Difference} lines=${difference} />`}
  </div>`,
  );

export const GitOwns = ({ paths }) =>
  paths?.length > 0 &&
  html`<${Notice} tone="weak">
    <strong>Git owns ${paths.join(', ')}.</strong> Make the change there too. Until then,${' '}
    “quorate config apply” refuses to overwrite yours.
  <//>`;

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
      <${ReleaseButton} look="primary" title="Review and publish"
        request=${() => ({ root, edits: edits(), fromDrafts: true })} />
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

/** Publishes, and resolves like call when the rollout has ended or has begun its first stage. */
async function ask(proposal) {
  const started = await call('publish', proposal);
  if (started.problem) return started;
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, ASKING_EVERY_MILLIS));
    const result = await call(`rollout${queryOf({ root: proposal.root, id: started.data })}`);
    if (result.transient)
      return { problem: `${result.problem} Look at the rollouts and releases before you repeat it.` };
    if (result.data?.outcome !== 'running' || result.data.stage > 0) return result;
  }
}

/** The fields cannot ask for less than the policy. */
const StageFields = ({ staging, policy, onChange }) => html`<div class="filters staging">
  <label>Stages <input placeholder="None, or 1,zone=a,25%" value=${staging.steps} required=${Boolean(policy)}
    onInput=${({ target }) => onChange({ ...staging, steps: target.value })} /></label>
  <label>Seconds to observe each <input type="number" required min=${policy?.seconds ?? 0} max="86400"
    disabled=${!staging.steps} value=${staging.seconds}
    onInput=${({ target }) => onChange({ ...staging, seconds: target.value })} /></label>
  <label class="choice"><input type="checkbox" checked=${staging.approval}
    disabled=${!staging.steps || policy?.approval}
    onChange=${({ target }) => onChange({ ...staging, approval: target.checked })} />Wait for approval</label>
</div>`;

/** onClose learns whether the change was published. */
export function ReleaseDialog({ title, request, next, onClose }) {
  const { editing } = useShared();
  const { root, edits } = request;
  const dialog = useRef();
  const [message, setMessage] = useState(edits ? '' : title);
  const [{ data, problem }, setReview] = useState({});
  const [busy, setBusy] = useState(false);
  const [force, setForce] = useState(false);
  const [withoutEvidence, setWithoutEvidence] = useState([]);
  const [chosen, setChosen] = useState();
  const [answer, setAnswer] = useState();
  const staging = chosen ?? data?.policies[0] ?? NO_STAGES;
  useEffect(() => {
    dialog.current.showModal();
    review();
  }, []);

  async function review(refusal) {
    const result = await call('review', request);
    setReview({ data: result.data, problem: refusal ?? result.problem });
    if (result.transient && dialog.current) setTimeout(review, RETRY_MILLIS, refusal);
  }

  async function publish(event, dryRun = false) {
    event.preventDefault();
    setBusy(true);
    setAnswer(null);
    const sent = request.fromDrafts ? edits.map(({ path }) => [path, drafts()[path]]) : [];
    const options = { force, dryRun, withoutEvidence, staging: staging.steps && !force ? staging : null };
    const { data: status, problem } = await ask({ ...request, ...options, message, newest: data.newest });
    if (problem || dryRun || status.outcome === 'refused') {
      if (!dialog.current) return announce(problem ?? status.lines.join(' '));
      await review(problem);
      setAnswer(status);
      return setBusy(false);
    }
    const isSimple = status.processes.length === 0 && ['released', 'unchanged'].includes(status.outcome);
    if (isSimple || !dialog.current) announce(status.lines.join(' '));
    if (dialog.current) {
      onClose(true);
      location.hash = isSimple ? next || location.hash : to('rollout', { root, id: status.id });
    }
    update({ sent: { ...shared.sent, [status.id + owner()]: sent } });
    for (const [path, draft] of sent) if (drafts()[path] === draft) setDraft(path, null);
    reload();
  }

  const toggle = (name) =>
    setWithoutEvidence((names) => (names.includes(name) ? names.filter((it) => it !== name) : [...names, name]));
  const isReady = editing && !busy && data?.changes.length > 0 && data.obstacles.length === 0;
  return html`<dialog ref=${dialog} aria-labelledby="release-title" onClose=${() => onClose(false)}
    onClick=${(event) => event.target.closest('a') && onClose(false)}>
    <h2 id="release-title">${title} <span class="path note">${root}</span></h2>
    ${problem && !data?.obstacles.length && html`<p class="problem" role="alert">${problem}</p>`}
    ${!data && !problem && html`<p class="note loading">Loading…</p>`}
    ${data?.obstacles.map(
      ({ path, text }) => html`<p class="problem" role="alert">
      ${text} <a href=${toRecipe('CONFIG', path)}>Open it</a>
    </p>`,
    )}
    <${GitOwns} paths=${data?.applied} />
    ${data && html`<${Differences} root=${data.root} changes=${data.changes} />`}
    ${data?.changes.length === 0 && data.obstacles.length === 0 && html`<${Note}>This would change nothing.<//>`}
    <form id="release" class="stacked" onSubmit=${publish}>
      <label>Message <input required maxlength="200" placeholder="Why do you make this change?" value=${message}
        onInput=${(event) => setMessage(event.target.value)} /></label>
      ${data?.policies.map(
        ({ steps, seconds, approval }) => html`<${Notice}>
        A policy requires the stages ${steps}, observed for ${seconds} s${approval && ', with approval'}.
      <//>`,
      )}
      ${data?.problems.map((problem) => html`<${Notice} tone="bad">${problem}<//>`)}
      ${!force && html`<${StageFields} staging=${staging} policy=${data?.policies[0]} onChange=${setChosen} />`}
      <label class="choice"><input type="checkbox" checked=${force} onChange=${() => setForce(!force)} />
        Force: skip asking, stages and policies. The history and the audit log record this.</label>
      <div role="status">
        ${busy && html`<${Notice}>Waiting for the running processes…<//>`}
        ${answer && html`<${Notice} tone=${answer.reason ? 'bad' : ''}>${answer.lines.join(' ')}<//>`}
      </div>
      ${[...new Set([...withoutEvidence, ...(answer?.missingEvidence ?? [])])].sort().map(
        (name) => html`<label key=${name} class="choice">
          <input type="checkbox" checked=${withoutEvidence.includes(name)} onChange=${() => toggle(name)} />
          Let ${name} pass without evidence.</label>`,
      )}
    </form>
    <p class="buttons">
      <button onClick=${() => dialog.current.close()}>${busy ? 'Close' : 'Cancel'}</button>
      ${!editing && html`<${EditingSwitch} />`}
      <button disabled=${!isReady} onClick=${(event) => publish(event, true)}>Only ask</button>
      <button form="release" class="primary" disabled=${!isReady}>Publish${force && ' by force'}</button>
    </p>
  </dialog>`;
}
