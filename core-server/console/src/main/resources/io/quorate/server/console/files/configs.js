// The configuration below one root: its values, what an application reads, and its releases.
import { call, queryOf, useApi, useShared } from './api.js';
import { Differences, DraftBars, ReleaseButton, ValueLink, ValueLinks, drafts, pathIn, setDraft } from './drafts.js';
import {
  Ago,
  Badge,
  Empty,
  Facts,
  Filters,
  Gaps,
  Heading,
  Loaded,
  Note,
  Section,
  Table,
  clock,
  count,
  html,
  to,
  toRecipe,
  usePages,
} from './parts.js';
import { Policies, ProcessTable, RolloutBars } from './rollouts.js';

const { useEffect, useRef, useState } = preactHooks;

const TABS = {
  configuration: 'Values',
  sources: 'What an application reads',
  processes: 'Processes',
  rollouts: 'Rollouts',
  releases: 'Releases',
  comparison: 'Compare',
};
const KEYS_NAMED_MAX = 4;
const HISTORY_EVERY_MILLIS = 5000;
const SHARED = 'application';

const contains = (text, part = '') => text.toLowerCase().includes(part.trim().toLowerCase());

/** The child is a function of the root and its values. */
function Frame({ view, parameters, summary, children: show }) {
  const { me, environment } = useShared();
  const roots = (summary.data?.configRoots ?? []).filter((each) => each.startsWith(`${environment}/`));
  const usual = `${environment}/config`;
  const root = parameters.root ?? (roots.length === 0 || roots.includes(usual) ? usual : roots[0]);
  const result = useApi('configuration', { root });
  const [adds, setAdds] = useState(false);
  function choose({ target }) {
    const chosen = target.value || prompt('The path of the root, such as /billing/config');
    target.value = root;
    if (chosen) location.hash = to(view, { root: chosen });
  }
  return html`<${Heading} title="Configuration">
      <label class="choice root">Root <select value=${root} onChange=${choose}>
        ${[...new Set([root, ...roots])].sort().map((each) => html`<option value=${each}>${each}</option>`)}
        <option value="">Another root…</option>
      </select></label>
      ${me?.mayEdit && result.data && html`<button class="primary" onClick=${() => setAdds(true)}>New value</button>`}
    <//>
    <div class="tabs">${Object.entries(TABS).map(
      ([name, title]) =>
        html`<a href=${to(name, { root })} aria-current=${name === view ? 'page' : undefined}>${title}</a>`,
    )}</div>
    <${DraftBars} /><${RolloutBars} root=${root} />
    ${adds && html`<${NewValue} root=${root} onClose=${() => setAdds(false)} />`}
    <${Loaded} result=${result}>${show}<//>`;
}

function NewValue({ root, onClose }) {
  const dialog = useRef();
  const [form, setForm] = useState({ application: '', profile: '' });
  const [problem, setProblem] = useState();
  useEffect(() => dialog.current.showModal(), []);
  const name = form.name ?? `${form.application || SHARED}${form.profile && `-${form.profile}`}.yml`;
  async function submit(event) {
    event.preventDefault();
    const path = pathIn(root, name);
    const { data, problem } = await call(`value${queryOf({ path })}`);
    if (problem || data.exists || drafts()[path]) return setProblem(problem ?? `${path} exists already.`);
    setDraft(path, { root: data.root, key: data.key, revision: data.revision, base: null, text: '' });
    location.hash = toRecipe('CONFIG', path);
  }
  const typed = (field) => (event) => setForm({ ...form, [field]: event.target.value.trim() });
  return html`<dialog ref=${dialog} class="small" aria-labelledby="new-title" onClose=${onClose}>
    <h2 id="new-title">New value <span class="path note">${root}</span></h2>
    ${problem && html`<p class="problem" role="alert">${problem}</p>`}
    <form class="stacked" onSubmit=${submit}>
      <label>Application <input  placeholder="All" onInput=${typed('application')} /></label>
      <label>Profile <input  placeholder="All" onInput=${typed('profile')} /></label>
      <label>Name <input required value=${name} onInput=${typed('name')} /></label>
      <${Note}>The extension sets the format: .yml, .properties or .json. A name such as shop/db/url is one value.<//>
      <p class="buttons">
        <button type="button" onClick=${() => dialog.current.close()}>Cancel</button>
        <button class="primary">Open the editor</button>
      </p>
    </form>
  </dialog>`;
}

// ---- values

export const Configs = ({ parameters, ...rest }) => html`<${Frame} ...${rest} parameters=${parameters}>
  ${({ root, values, gaps }) => html`<${Gaps} gaps=${gaps} />
    <div class="beside">
      <${Values} root=${root} values=${values} parameters=${parameters} /><${Latest} root=${root} />
    </div>`}
<//>`;

function Values({ root, values, parameters }) {
  const rows = values.filter((value) => contains(value.key, parameters.q));
  return html`<${Section} title=${count(rows.length, 'value')}
    tools=${html`<${Filters} view="configuration" parameters=${parameters} kept=${{ root }}
      fields=${[['q', 'Filter by name']]} />`}>
    <${Table} rows=${rows} id=${(row) => row.key} pageSizes=${[25, 6]}
      empty=${
        values.length > 0
          ? `No name contains “${parameters.q}”.`
          : html`<${Empty} icon="configuration" title=${`${root} has no values.`} code="quorate config apply DIR">
        Choose “New value”, or store the files of a folder:
      <//>`
      }
      columns=${[
        [
          'Value',
          ({ key, isBroken }) => html`<${ValueLink} root=${root} name=${key} />${' '}
          ${isBroken && html`<${Badge} tone="bad">syntax error<//>`}
          ${drafts()[pathIn(root, key)] && html`<${Badge} tone="changed">unpublished<//>`}`,
          'wide',
        ],
        ['Changed', (row) => html`<${Ago} millis=${row.modifiedMillis} />`],
      ]} />
    <//>`;
}

// ---- what an application reads

export const Sources = ({ parameters, ...rest }) => html`<${Frame} ...${rest} parameters=${parameters}>
  ${({ root }) => html`<${SourceList} key=${queryOf(parameters)} root=${root} parameters=${parameters} />`}
<//>`;

function SourceList({ root, parameters: { application = SHARED, profiles = '' } }) {
  const result = useApi('sources', { root, application, profiles });
  function submit(event) {
    event.preventDefault();
    location.hash = to('sources', { root, ...Object.fromEntries(new FormData(event.currentTarget)) });
  }
  return html`<form class="filters question" onSubmit=${submit}>
      <label>Application <input name="application"  placeholder="Any" autocomplete="off"
        defaultValue=${application === SHARED ? '' : application} /></label>
      <label>Profiles, with commas <input name="profiles"  placeholder="default" autocomplete="off"
        defaultValue=${profiles} /></label>
      <button>Show</button>
    </form>
    <${Loaded} result=${result}>${({ values, gaps }) => html`
      <${Gaps} gaps=${gaps} />
      <${Section} title="Highest priority first">
        <${Table} rows=${values} id=${(row) => row.key} pageSizes=${[50, 6]} empty="It reads no value here." columns=${[
          [
            'Value',
            ({ key, isBroken }) => html`<${ValueLink} root=${root} name=${key} />${' '}
            ${isBroken && html`<${Badge} tone="bad">syntax error<//>`}`,
            'wide',
          ],
          ['Profile', (row) => row.profile],
          ['Changed', (row) => html`<${Ago} millis=${row.modifiedMillis} />`],
        ]} />
      <//>
      <${Note}>Enter all active profiles, including the members of groups. The Actuator endpoint${' '}
        <code>env</code> of a running application shows each property with its origin.<//>`}<//>`;
}

// ---- two roots

export const Comparison = (props) => html`<${Frame} ...${props}>
  ${({ root }) => html`<${Compared} root=${root} ...${props} />`}
<//>`;

function Compared({ root, parameters, summary }) {
  const others = (summary.data?.configRoots ?? []).filter((each) => each !== root);
  const other = parameters.with ?? others[0];
  const result = useApi(other ? 'comparison' : null, { root, with: other });
  const [shown, pager] = usePages(result.data?.changes ?? [], [10, 3]);
  const labels = { create: `only in ${other}`, change: 'differs', delete: `only in ${root}` };
  const choice = html`<${Filters} view="comparison" parameters=${{ with: other }} kept=${{ root }}
    fields=${[['with', 'Compare with', others.map((each) => [each, each])]]} />`;
  if (!other) return html`<${Note}>There is no other root to compare with.<//>`;
  return html`<${Section} title=${`− ${root}, + ${other}`} tools=${choice}><${Loaded} result=${result}>${({
    gaps,
  }) => html`
    <${Gaps} gaps=${gaps} /><${Differences} root=${root} changes=${shown} labels=${labels} />${pager}
    ${shown.length === 0 && html`<${Note}>All values are equal.<//>`}`}<//><//>`;
}

// ---- processes and rollouts

export const Processes = ({ parameters, ...rest }) => html`<${Frame} ...${rest} parameters=${parameters}>
  ${({ root }) => html`<${ProcessTable} root=${root} parameters=${parameters} />`}
<//>`;

export const Rollouts = (props) => html`<${Frame} ...${props}>
  ${({ root }) => html`<${Policies} root=${root} />`}
<//>`;

// ---- releases

const ReleaseLink = ({ root, release: { number, isOutside } }) =>
  html`<a href=${to('release', { root, number })}>${isOutside ? 'Change' : 'Release'} ${number}</a>`;

function messageOf({ isOutside, isForced, isRollback, withoutEvidence, message }) {
  const marks = [
    isOutside && 'outside a release',
    isForced && 'forced',
    isRollback && 'rollback',
    withoutEvidence.length > 0 && `unproven: ${withoutEvidence.join(', ')}`,
  ];
  return html`${message}${marks.map((mark) => mark && html` <${Badge} tone="weak">${mark}<//>`)}`;
}

const Touched = ({ root, keys }) => html`<${ValueLinks} root=${root} keys=${keys.slice(0, KEYS_NAMED_MAX)} />
  ${keys.length > KEYS_NAMED_MAX && ` and ${keys.length - KEYS_NAMED_MAX} more`}`;

/** The releases of a root, or only those of the value with a name. */
export function Latest({ root, name }) {
  const path = pathIn(root, name);
  const result = useApi('releases', { root: path }, HISTORY_EVERY_MILLIS);
  const all = result.data ?? [];
  const [shown, pager] = usePages(all, [6, 3]);
  return html`<${Section} title=${name === undefined ? 'Latest releases' : 'Releases of this value'}>
    <${Loaded} result=${result}>${() =>
      html`<ul class="latest">${shown.map(
        (release) => html`<li key=${release.number}>
      <div class="bar">
        <strong><${ReleaseLink} root=${root} release=${release} /></strong>
        <span class="note"><${Ago} millis=${release.timeMillis} /></span>
      </div>
      <p class="clamped">${messageOf(release) || html`<${Touched} root=${path} keys=${release.keys} />`}</p>
      <p class="note clamped">${release.author}</p>
      ${
        name !== undefined &&
        release !== all[0] &&
        html`<${ReleaseButton} look="quiet" title=${`Restore the value of release ${release.number}`}
          request=${() => ({ root: path, rollbackTo: release.number })} />`
      }
    </li>`,
      )}</ul>${pager}${all.length === 0 && html`<${Note}>The history has none.<//>`}`}<//>
  <//>`;
}

export const Releases = ({ parameters, ...rest }) => html`<${Frame} ...${rest} parameters=${parameters}>
  ${({ root }) => html`<${ReleaseTable} root=${root} />`}
<//>`;

const ReleaseTable = ({ root }) => html`<${Loaded}
  result=${useApi('releases', { root }, HISTORY_EVERY_MILLIS)}>${(rows) => html`<section>
  <${Table} rows=${rows} empty="There is no release yet." columns=${[
    ['Release', (row) => html`<${ReleaseLink} root=${root} release=${row} />`, 'short'],
    ['Message', (row) => html`${messageOf(row)} <span class="data note">${row.commit.slice(0, 8)}</span>`, 'wide'],
    ['Author', (row) => row.author, 'name'],
    ['Time', (row) => html`<${Ago} millis=${row.timeMillis} />`],
    ['Values', (row) => html`<${Touched} root=${root} keys=${row.keys} />`, 'wide'],
  ]} />
</section>`}<//>`;

export function Release({ parameters: { root = '/config', number } }) {
  const result = useApi('release', { root, number }, 0);
  const [shown, pager] = usePages(result.data?.changes ?? [], [10, 3]);
  const title = `${result.data?.release.isOutside ? 'Change' : 'Release'} ${number}`;
  return html`<${Heading} title=${title} parent=${[to('releases', { root }), `Releases of ${root}`]}>
      <${ReleaseButton} title=${`Undo ${title.toLowerCase()}`} next=${to('releases', { root })}
        request=${() => ({ root, undo: number })} />
      <${ReleaseButton} title=${`Roll back to ${title.toLowerCase()}`} next=${to('releases', { root })}
        request=${() => ({ root, rollbackTo: number })} />
    <//>
    <${Loaded} result=${result}>${({ release }) => html`
      <${Section} title=${messageOf(release)}><${Facts} facts=${[
        ['Author', release.author],
        ['Time', clock(release.timeMillis)],
        ['Git commit', release.commit],
      ]} /><//>
      <${Section} title="Changes"><${Differences} root=${root} changes=${shown} />${pager}<//>
      <${Note}>“Undo” reverts only these changes. “Roll back” restores all values as they were after this release.${' '}
        Both show their difference first, and make a new release.<//>`}<//>`;
}
