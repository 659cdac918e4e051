// One value of the configuration, with its editor.
import { call, toBase64, useApi, useShared } from './api.js';
import { Latest } from './configs.js';
import { DraftBars, GitOwns, drafts, setDraft } from './drafts.js';
import { Badge, Difference, Heading, Loaded, Note, Notice, Section, TreeLink, html, to } from './parts.js';
import { ProcessCounts, RolloutBars } from './rollouts.js';

const { useEffect, useRef, useState } = preactHooks;

const TYPING_MILLIS = 250;

/** Posts a request when the user stops typing. Returns the last answer. */
function useAnswer(method, request) {
  const [answer, setAnswer] = useState({});
  const { revision } = useShared();
  const id = JSON.stringify(request);
  useEffect(() => {
    let ended = false;
    const timer = setTimeout(async () => {
      const result = request ? await call(method, request) : {};
      if (!ended) setAnswer(result);
    }, TYPING_MILLIS);
    return () => {
      ended = true;
      clearTimeout(timer);
    };
  }, [id, revision]);
  return answer;
}

export function Config({ parameters: { path } }) {
  const result = useApi('value', { path });
  return html`<${Heading} title=${path} isPath
      parent=${[to('configuration', { root: result.data?.root }), 'Configuration']}>
      ${result.data?.exists && html`<${TreeLink} path=${path} />`}
    <//>
    <${RolloutBars} root=${path} />
    <${Loaded} result=${result}>${(stored) => html`<div class="beside">
      <div><${GitOwns} paths=${stored.isApplied ? [path] : []} />
        <${Value} path=${path} stored=${stored} /><${DraftBars} /></div>
      <div><${ProcessCounts} root=${path} /><${Latest} root=${stored.root} name=${stored.key} /></div>
    </div>`}<//>`;
}

function Value({ path, stored }) {
  const { me } = useShared();
  const draft = drafts()[path];
  const { root, key, revision, exists } = stored;
  const fresh = { root, key, revision, base: stored.text };
  const change = (text, from = draft ?? fresh) =>
    setDraft(path, text !== null && text === from.base ? null : { ...from, text });
  const isDeleted = draft?.text === null;
  const text = draft?.text ?? stored.text;
  const check = useAnswer('check', draft && !isDeleted && { path, data: toBase64(text) });
  const state = draft && (isDeleted ? 'will be deleted' : exists ? 'edited' : 'new');
  const tools =
    me?.mayEdit &&
    html`<div class="buttons">
    ${draft && html`<button onClick=${() => setDraft(path, null)}>Discard this change</button>`}
    ${!draft && html`<button onClick=${() => change(exists ? null : '')}>${exists ? 'Delete' : 'Create'}</button>`}
  </div>`;
  return html`<${Section} title=${html`Value ${state && html`<${Badge} tone="changed">${state}<//>`}`} tools=${tools}>
    ${
      text === null
        ? html`<${Note}>${
            exists
              ? 'This value is binary or larger than 64 KiB. Use the command line to change it.'
              : 'This value does not exist.'
          }<//>`
        : html`<${Editor} text=${text} error=${draft ? check.data?.[0] : stored.error} onChange=${change}
          readOnly=${!me?.mayEdit || isDeleted} />`
    }
    ${check.problem && html`<${Note}>The syntax was not checked. ${check.problem}<//>`}
    ${
      draft &&
      draft.revision !== revision &&
      html`<${Conflict} path=${path} draft=${draft}
        stored=${stored} resolve=${(text) => change(text, fresh)} />`
    }
    <${Note}>For a secret, paste the output of <code>quorate config encrypt</code>.<//>
  <//>`;
}

/** The text area lies on an invisible copy of its text, which has the line numbers and marks the error. */
function Editor({ text, error, readOnly, onChange }) {
  const area = useRef();
  const lines = text.split(/\r\n?|\n/);
  const line = error && Math.max(0, Math.min(lines.length, error.line) - 1);
  const column = error && Math.max(0, error.column - 1);
  const marked = (it) => html`${it.slice(0, column)}<mark>${it[column] ?? ' '}</mark>${it.slice(column + 1)}`;
  function goToError() {
    const offset = lines.slice(0, line).reduce((sum, each) => sum + each.length + 1, column);
    area.current.setSelectionRange(offset, offset + 1);
    area.current.focus();
    area.current.parentElement.querySelector('mark').scrollIntoView({ block: 'nearest' });
  }
  // A text area drops carriage returns.
  const typed = ({ target }) => onChange(text.includes('\r\n') ? target.value.replaceAll('\n', '\r\n') : target.value);
  return html`<div class="editor"><label>
      <span class="hidden">Text</span>
      <span class="lines" aria-hidden="true">${lines.map((each, index) =>
        index === line ? html`<span class="bad">${marked(each)}</span>` : html`<span>${each}</span>`,
      )}</span>
      <textarea ref=${area} value=${lines.join('\n')} readOnly=${readOnly} spellcheck=${false} autocomplete="off"
        autocapitalize="off" aria-invalid=${Boolean(error)} onInput=${typed} />
    </label></div>
    ${
      error &&
      html`<p class="problem" role="alert">
      ${error.message} <button class="quiet" onClick=${goToError}>Go there</button>
    </p>`
    }`;
}

function Conflict({ path, draft, stored, resolve }) {
  const { data, problem } = useAnswer('difference', {
    path,
    revision: stored.revision,
    data: toBase64(draft.base ?? ''),
  });
  return html`<div role="alert"><${Notice} tone="weak">
      <strong>Somebody has ${stored.exists ? 'changed' : 'deleted'} this value since you began.</strong>${' '}
      Your text is kept. ${problem ?? 'This is their change:'}
    <//></div>
    ${data && html`<${Difference} lines=${data} />`}
    <p class="buttons"><button onClick=${() => resolve(draft.text)}>Replace it with my text</button></p>`;
}
