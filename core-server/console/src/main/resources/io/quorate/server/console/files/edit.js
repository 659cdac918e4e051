// The dialogs that show the difference before each change.
import { call, fromBase64, reload, toBase64, update } from './api.js';
import { ReleaseDialog } from './drafts.js';
import { Difference, announce, html, nameOf, parentOf, to } from './parts.js';

const { useEffect, useRef, useState } = preactHooks;

/** Makes a previewed change through the HTTP API. */
async function send({ action, path, data, inheritedAcl, revision }) {
  const write = (method, body) => call(`v1/znodes/${method}`, body);
  if (action === 'DELETE') return write('delete', { path, ifRevision: revision });
  const value = { path, valueBase64: data ?? '' };
  if (action === 'SET') return write('set', { ...value, ifRevision: revision });

  // The user has agreed to the access control list in the preview.
  const again = await call('preview', { action, path, data });
  if (again.problem) return again;
  return again.data.inheritedAcl === inheritedAcl
    ? write('create', value)
    : { problem: 'The access control list of the parent has changed since the preview. Look at the difference again.' };
}

const TRAFFIC = {
  DRAIN: 'The instance gets no new calls until you resume it or it restarts. Running calls continue.',
  RESUME: 'The instance gets calls again, unless it is down or has drained itself.',
  WEIGHT: 'The weight applies until the instance restarts. Leave it empty to restore the instance’s own weight.',
};

const QUEUE = {
  PAUSE: 'No consumer takes an item until you resume the queue. Running items finish, and puts go on.',
  RESUME: 'The consumers take items again.',
  PURGE: 'This deletes all waiting items for good, also the delayed ones. Running items and dead letters stay.',
  RETRY: 'The item is delivered again, with all its attempts.',
  RETRY_ALL: 'All dead letters are delivered again, with all their attempts.',
  DELETE: 'This deletes the item for good. The next item of its key becomes ready.',
  DELETE_ALL: 'This deletes all dead letters for good. The next items of their keys become ready.',
};

export function EditDialog({ edit }) {
  if (edit.action === 'QUEUE') return html`<${QueueDialog} edit=${edit} />`;
  if (edit.action in TRAFFIC) return html`<${TrafficDialog} edit=${edit} />`;
  return html`<${['RECALL', 'BREAK'].includes(edit.action) ? LockDialog : DataDialog} edit=${edit} />`;
}

/** Asks before an edit. The button has the title of the edit, and sends the request. */
function Confirmation({ edit: { title, path, next }, request, isBlocked, children }) {
  const dialog = useRef();
  const [{ problem, busy }, setState] = useState({});
  useEffect(() => {
    dialog.current.showModal();
    dialog.current.querySelector('input:not([type=checkbox]), button').focus();
  }, []);

  async function submit(event) {
    event.preventDefault();
    setState({ busy: true });
    const { problem } = await call(...request);
    setState({ problem });
    if (problem) return;
    dialog.current.close();
    announce(`Done: ${title}, ${path}`);
    if (next) location.hash = next;
    reload();
  }

  return html`<dialog ref=${dialog} aria-labelledby="edit-title" onClose=${() => update({ edit: null })}>
    <h2 id="edit-title">${title} <span class="path">${path}</span></h2>
    ${problem && html`<p class="problem" role="alert">${problem}</p>`}
    <form class="stacked" onSubmit=${submit}>
      ${children}
      <p class="buttons">
        <button type="button" onClick=${() => dialog.current.close()}>Cancel</button>
        <button class="primary" disabled=${busy || isBlocked}>${title}</button>
      </p>
    </form>
  </dialog>`;
}

/** An edit is { title, change, path, id, next }, where next is the address to show afterwards. */
function QueueDialog({ edit }) {
  const { change, path, id } = edit;
  return html`<${Confirmation} edit=${edit} request=${['repair', { action: change, path, id }]}>
    ${id && html`<p class="path">${id}</p>`}
    <p>${QUEUE[change]}</p>
  <//>`;
}

/** An edit is { title, action, path, weight, isLast }, with the path of an instance. */
function TrafficDialog({ edit }) {
  const { action, path } = edit;
  const [{ weight, reason, accepts }, setDraft] = useState({ weight: edit.weight ?? '', reason: '' });
  const set =
    (field, from = 'value') =>
    ({ target }) =>
      setDraft((last) => ({ ...last, [field]: target[from] }));
  const instance = { root: parentOf(parentOf(path)), service: nameOf(parentOf(path)), id: nameOf(path) };
  const body = { ...instance, reason, ...(weight !== '' && { weight: Number(weight) }) };
  const isLast = action === 'DRAIN' && edit.isLast;
  return html`<${Confirmation} edit=${edit} isBlocked=${isLast && !accepts}
    request=${[`v1/services/traffic/${action.toLowerCase()}`, body]}>
    <p>${TRAFFIC[action]}</p>
    ${
      action === 'WEIGHT' &&
      html`<label>Weight <input type="number" min="0"
      value=${weight} onInput=${set('weight')} /></label>`
    }
    <label>Reason <input required=${action !== 'RESUME'} value=${reason} onInput=${set('reason')} /></label>
    ${
      isLast &&
      html`<label class="choice problem">
        <input type="checkbox" checked=${accepts} onChange=${set('accepts', 'checked')} />
      This is the last instance that gets calls. I accept that the calls to ${instance.service} can fail.</label>`
    }
  <//>`;
}

/** An edit is { title, action, path, owner }. Only this owner is affected, even if the lock has moved on since. */
function LockDialog({ edit }) {
  const { path, owner } = edit;
  const [unsafe, setUnsafe] = useState(false);
  const breaks = edit.action === 'BREAK';
  const holder = { path, fencingToken: owner?.token };
  const request = breaks ? ['v1/locks/break', { ...holder, unsafe }] : ['v1/locks/recall', holder];
  const who = owner && html`<strong>${owner.name}</strong> (token ${owner.token})`;
  return html`<${Confirmation} edit=${edit} request=${request} isBlocked=${!(owner || unsafe)}>
    ${!breaks && html`<p>This asks ${who} to give it up. If the client does not react, use Break.</p>`}
    ${breaks && !owner && html`<p>This ends the wait for all former holders of this path.</p>`}
    ${breaks && owner && html`<p>This removes ${who}. ${!unsafe && 'The next holder waits for its safe time.'}</p>`}
    ${
      breaks &&
      html`<label class="choice">
      <input type="checkbox" checked=${unsafe} onChange=${() => setUnsafe(!unsafe)} />
      Unsafe: let the next holder begin at once, although the former one may still work
    </label>`
    }
  <//>`;
}

/**
 * An edit is { title, action, path, data, asks }. With asks, the user first types the data, and
 * the name of a new znode. The data is in Base64.
 */
function DataDialog({ edit }) {
  const dialog = useRef();
  const [draft, setDraft] = useState({ name: '', text: edit.asks && edit.data ? fromBase64(edit.data) : '' });
  const [previewed, setPreviewed] = useState();
  const [problem, setProblem] = useState();
  const [busy, setBusy] = useState(false);
  const [release, setRelease] = useState();
  const hasCrLf = fromBase64(edit.data ?? '').includes('\r\n'); // a text area drops the \r
  const next = edit.leaves && to('tree', { path: parentOf(edit.path) });
  const creates = edit.action === 'CREATE';

  async function preview(event) {
    event?.preventDefault();
    const request = {
      action: edit.action,
      path: creates ? `${edit.path === '/' ? '' : edit.path}/${draft.name}` : edit.path,
      data: edit.asks ? toBase64(hasCrLf ? draft.text.replace(/\r?\n/g, '\r\n') : draft.text) : edit.data,
    };
    const { data, problem } = await call('preview', request);
    setProblem(problem);
    if (data?.needsRelease) {
      const value = edit.action === 'DELETE' ? null : (request.data ?? '');
      return setRelease({ root: request.path, edits: [{ path: request.path, revision: data.revision, data: value }] });
    }
    setPreviewed(data && { ...request, ...data });
  }

  async function apply() {
    setBusy(true);
    const { problem } = await send(previewed);
    setBusy(false);
    setProblem(problem);
    if (problem) return setPreviewed(null);
    dialog.current.close();
    announce(`Done: ${edit.title}, ${previewed.path}`);
    if (next) location.hash = next;
    reload();
  }

  useEffect(() => {
    dialog.current.showModal();
    if (!edit.asks) preview();
  }, []);
  useEffect(() => dialog.current.querySelector('input, textarea, pre, button').focus(), [previewed]);

  const cancel = html`<button type="button" onClick=${() => dialog.current.close()}>Cancel</button>`;
  const typed = (field) => (event) => setDraft({ ...draft, [field]: event.target.value });
  return html`<dialog ref=${dialog} aria-labelledby="edit-title" onClose=${() => update({ edit: null })}>
    <h2 id="edit-title">${edit.title} <span class="path">${previewed?.path ?? edit.path}</span></h2>
    ${problem && html`<p class="problem" role="alert">${problem}</p>`}
    ${
      previewed
        ? html`<${Difference} lines=${previewed.difference} />
          <p class="buttons">
            ${cancel}
            ${edit.asks && html`<button onClick=${() => setPreviewed(null)}>Back</button>`}
            <button class="primary" disabled=${busy} onClick=${apply}>${edit.asks ? 'Save' : edit.title}</button>
          </p>`
        : html`<form class="stacked" onSubmit=${preview}>
          ${creates && html`<label>Name <input required value=${draft.name} onInput=${typed('name')} /></label>`}
          ${
            edit.asks &&
            html`<label>Data <textarea rows="12" spellcheck=${false} value=${draft.text}
              onInput=${typed('text')} /></label>`
          }
          <p class="buttons">${cancel}<button class="primary">Show the difference</button></p>
        </form>`
    }
  </dialog>
  ${
    release &&
    html`<${ReleaseDialog} title=${edit.title} request=${release} next=${next}
      onClose=${(isDone) => (isDone || !edit.asks ? update({ edit: null }) : setRelease(null))} />`
  }`;
}
