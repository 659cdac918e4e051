// Formats and small components that several views use.
import { call, now, queryOf, shared, update, useShared } from './api.js';

const { useEffect, useState } = preactHooks;

export const html = htm.bind(preact.h);

/** The same width as in style.css. */
const PHONE = matchMedia('(max-width: 50rem)');

/** For each kind of recipe: the view of its list, the view of one recipe, and the title of the list. */
export const RECIPES = {
  LOCK: { list: 'locks', one: 'lock', title: 'Locks' },
  ELECTION: { list: 'leaders', one: 'leader', title: 'Leaders' },
  JOB: { list: 'jobs', one: 'job', title: 'Jobs' },
  QUEUE: { list: 'queues', one: 'queue', title: 'Queues' },
  PARTITIONER: { list: 'partitions', one: 'partitioner', title: 'Partitions' },
  SERVICE: { list: 'services', one: 'service', title: 'Services' },
  CONFIG: { list: 'configuration', one: 'config', title: 'Configuration' },
};

// ---- formats

export const number = (value) => Math.round(value).toLocaleString('en');

export const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? '' : 's'}`;

export function bytes(value) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, value)) / 10));
  const scaled = value / 1024 ** power;
  return `${scaled.toFixed(power > 0 && scaled < 10 ? 1 : 0)} ${units[power]}`;
}

export function duration(millis) {
  const seconds = Math.max(0, Math.floor(millis / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 2 * 3600) return `${Math.floor(seconds / 60)} min`;
  if (seconds < 2 * 86400) return `${Math.floor(seconds / 3600)} hours`;
  return `${Math.floor(seconds / 86400)} days`;
}

export const since = (millis) => duration(now() - millis);

/** Adds the day unless it is today, because the journal of a quiet ensemble reaches back for weeks. */
export function clock(millis) {
  const date = new Date(millis);
  const day =
    date.toDateString() === new Date(now()).toDateString()
      ? ''
      : `${date.toLocaleDateString('en-GB', { day: 'numeric', month: 'short' })}, `;
  return day + date.toLocaleTimeString('en-GB');
}

export const Ago = ({ millis }) =>
  html`<time datetime=${new Date(millis).toISOString()} title=${new Date(millis).toString()}>
    ${since(millis)} ago
  </time>`;

// ---- links

export const to = (view, parameters = {}) => `#/${view}${queryOf(parameters)}`;

export const parentOf = (path) => path.slice(0, path.lastIndexOf('/')) || '/';

export const nameOf = (path) => path.slice(path.lastIndexOf('/') + 1);

export const toRecipe = (kind, path) => to(RECIPES[kind].one, { path });

export const RecipeLink = ({ kind, path }) => html`<a class="path" href=${toRecipe(kind, path)}>${path}</a>`;

export const TreeLink = ({ path }) => html`<a class="quiet" href=${to('tree', { path })}>Show in Tree</a>`;

export const ApplicationLink = ({ name }) => html`<a href=${to('application', { name })}>${name || '(no name)'}</a>`;

export const ClientLink = ({ id, name }) => (id ? html`<a href=${to('client', { id })}>${name || id}</a>` : name);

// ---- components

const ICONS = {
  '': 'M3 3h6v7H3zM11 3h6v4h-6zM11 9h6v8h-6zM3 12h6v5H3z',
  applications: 'M10 3l6.5 3.5v7L10 17l-6.5-3.5v-7zM3.5 6.5 10 10l6.5-3.5M10 10v7',
  locks: 'M4.5 9h11v8h-11zM7 9V6a3 3 0 0 1 6 0v3M10 12v2',
  leaders: 'M5 17.50V3M5 4h11l-2.5 3.50L16 11H5',
  jobs: 'M10 3a7 7 0 1 0 0 14 7 7 0 0 0 0-14M10 6v4l3 2',
  queues: 'M3 5v10M7 5v10M11 5v10M14 7l3 3-3 3',
  partitions: 'M3 3h14v14H3zM10 3v14M3 10h14',
  services: 'M3 3.50h14v5H3zM3 11.50h14v5H3zM6 6h1M6 14h1',
  configuration: 'M3 6h7M14 6h3M3 14h3M10 14h7M10 6a2 2 0 1 0 4 0 2 2 0 0 0-4 0M6 14a2 2 0 1 0 4 0 2 2 0 0 0-4 0',
  clients: 'M3 4h14v9H3zM7 17h6M10 13v4',
  tree: 'M3 3h6v4H3zM12 8h5v3.50h-5zM12 14h5v3.50h-5zM6 7v8.75h6M6 9.75h6',
  changes: 'M3 10a7 7 0 1 0 14 0 7 7 0 0 0-14 0M10 6v4l3 2',
  search: 'M3 9a6 6 0 1 0 12 0A6 6 0 0 0 3 9M13.5 13.5 17 17',
  good: 'M3 10a7 7 0 1 0 14 0 7 7 0 0 0-14 0M7 10l2 2.20L13 8',
  weak: 'M10 3l7.5 13.50h-15zM10 8.50V12M10 14.20v.1',
  bad: 'M3 10a7 7 0 1 0 14 0 7 7 0 0 0-14 0M7.5 7.50l5 5M12.5 7.50l-5 5',
  unknown: 'M3 10a7 7 0 1 0 14 0 7 7 0 0 0-14 0M10 9.50V13.50M10 6.70v.1',
  closed: 'M8 6l4 4-4 4',
  open: 'M6 8l4 4 4-4',
};

export const Icon = ({ name }) =>
  html`<svg class="icon" viewBox="0 0 20 20" aria-hidden="true"><path d=${ICONS[name]} /></svg>`;

/** The tones are those of the key in the navigation: good, weak, bad, holds and changed. */
export const Badge = ({ tone = '', children }) => html`<span class=${`badge ${tone}`}>${children}</span>`;

/** The top of a view. The parent is [address, text] of the list that it belongs to. */
export const Heading = ({ title, parent, isPath, badge, children }) => html`<div class="heading">
  <div>
    ${parent && html`<a class="parent" href=${parent[0]}>${parent[1]}</a>`}
    <div class="title"><h1 class=${isPath ? 'path' : ''}>${title}</h1>${badge}</div>
  </div>
  <div class="buttons">${children}</div>
</div>`;

export const Section = ({ title, tools, children }) =>
  html`<section>${title && html`<div class="bar"><h2>${title}</h2>${tools}</div>`}${children}</section>`;

export const Note = ({ children }) => html`<p class="note">${children}</p>`;

export const Notice = ({ tone = '', children }) =>
  html`<div class=${`notice ${tone}`}><${Icon} name=${tone || 'unknown'} /><p>${children}</p></div>`;

/** Says why a list may lack entries. */
export const Gaps = ({ gaps }) =>
  gaps.length > 0 && html`<${Notice}><strong>This is incomplete.</strong> ${gaps.join(' ')}<//>`;

/** Says how to get data into an empty view. */
export const Empty = ({ icon, title, code, children }) => html`<div class="empty">
  <${Icon} name=${icon} /><p><strong>${title}</strong></p><p>${children}</p>${code && html`<code>${code}</code>`}
</div>`;

/** Tiles are { label, value, note, tone, href }. The tone belongs to the note. */
export const Tiles = ({ tiles }) => html`<div class="tiles">
  ${tiles.map(
    ({ label, value, note, tone = '', href }) => html`<${href ? 'a' : 'div'} class="tile" href=${href}>
    <span class="label">
      ${label}</span> <strong>${value}</strong> ${note && html`<span class=${`state ${tone}`}>${note}</span>`}
  <//>`,
  )}
</div>`;

/** Shows the result of useApi. The child is a function of the data. */
export function Loaded({ result: { data, problem }, children: show }) {
  const { offline } = useShared();
  if (!data && offline) return html`<${Note}>There is no data yet. It will appear when the server answers.<//>`;
  return html`
    ${
      problem &&
      !offline &&
      html`<p class="problem" role="alert">${problem}${data && ' The page shows the last known state.'}</p>`
    }
    ${
      data
        ? html`<div class=${problem ? 'loaded old' : 'loaded'}>${show(data)}</div>`
        : !problem && html`<p class="note loading">Loading…</p>`
    }`;
}

export function useIsPhone() {
  const [isPhone, setIsPhone] = useState(PHONE.matches);
  useEffect(() => {
    const changed = () => setIsPhone(PHONE.matches);
    PHONE.addEventListener('change', changed);
    return () => PHONE.removeEventListener('change', changed);
  }, []);
  return isPhone;
}

/** Returns one page of a list, the buttons that turn it, and the index of its first item. */
export function usePages(items, [wide, narrow]) {
  const size = useIsPhone() ? narrow : wide;
  const [wanted, setWanted] = useState(0);
  const last = Math.max(0, Math.ceil(items.length / size) - 1);
  const page = Math.min(wanted, last);
  const shown = items.slice(page * size, (page + 1) * size);
  const pager =
    last > 0 &&
    html`<div class="pager">
    <span aria-live="polite">${page * size + 1}–${page * size + shown.length} of ${items.length}</span>
    <button aria-disabled=${page === 0} onClick=${() => setWanted(Math.max(0, page - 1))}>Previous</button>
    <button aria-disabled=${page === last} onClick=${() => setWanted(Math.min(last, page + 1))}>Next</button>
  </div>`;
  return [shown, pager, page * size];
}

/**
 * Columns are [heading, function of the row, optional classes]. On a phone, each row becomes a card
 * without the columns of the class "extra". The id of a row keeps the focus in place while the data changes.
 */
export function Table({ rows, columns, id, empty = 'None.', rowClass = () => '', pageSizes = [20, 5] }) {
  const [shown, pager, first] = usePages(rows, pageSizes);
  if (rows.length === 0) return typeof empty === 'string' ? html`<${Note}>${empty}<//>` : empty;
  return html`<table>
    <thead><tr>${columns.map(([heading, , type]) => html`<th scope="col" class=${type}>${heading}</th>`)}</tr></thead>
    <tbody>
      ${shown.map(
        (row, index) => html`<tr key=${id ? id(row) : index} class=${rowClass(row)}>
        ${columns.map(
          ([heading, cell, type]) =>
            html`<td class=${type} data-heading=${heading}><div>${cell(row, first + index)}</div></td>`,
        )}
      </tr>`,
      )}
    </tbody>
  </table>${pager}`;
}

/** Facts are [name, value]. Those without a value are left out. */
export const Facts = ({ facts }) => html`<dl>
  ${facts
    .filter(([, value]) => value || value === 0)
    .map(([name, value]) => html`<div key=${name}><dt>${name}</dt><dd>${value}</dd></div>`)}
</dl>`;

/** A form whose fields become the address of a view. Fields are [name, label, optional choices]. */
export function Filters({ view, parameters, fields, kept = {} }) {
  function submit(event) {
    event.preventDefault();
    location.hash = to(view, { ...kept, ...Object.fromEntries(new FormData(event.currentTarget)) });
  }
  return html`<form class="filters" onSubmit=${submit}
    onChange=${(event) => event.target.matches('select') && submit(event)}>
    ${fields.map(
      ([name, label, choices]) => html`<label key=${name}><span class="hidden">${label}</span>
      ${
        choices
          ? html`<select name=${name} value=${parameters[name] ?? ''}>
            ${choices.map(([value, text]) => html`<option value=${value}>${text}</option>`)}
          </select>`
          : html`<${Field} name=${name} label=${label} value=${parameters[name] ?? ''} />`
      }
    </label>`,
    )}
    <button class="hidden" tabindex="-1">Filter</button>
  </form>`;
}

/** Keeps what the user types while the view renders again, and follows the address. */
function Field({ name, label, value }) {
  const [text, setText] = useState(value);
  useEffect(() => setText(value), [value]);
  return html`<input name=${name} placeholder=${label} value=${text} onInput=${(event) => setText(event.target.value)}
    enterkeyhint="search" autocomplete="off" spellcheck=${false} />`;
}

export function Difference({ lines }) {
  if (!lines) return html`<${Note}>The difference is unknown, because a value was not kept.<//>`;
  if (lines.length === 0) return html`<${Note}>The data is the same.<//>`;
  const tags = { '-': 'del', '+': 'ins' };
  const shown = lines.filter((line, index) => index > 0 || !line.startsWith('@@'));
  return html`<pre class="difference" tabindex="0">
    ${shown.map(
      (line) => html`<${tags[line[0]] ?? 'span'}>${line.startsWith('@@') ? '⋯' : `${line[0]} ${line.slice(1)}`}<//>`,
    )}
  </pre>`;
}

const ANNOUNCEMENT_MILLIS = 6000;

export function announce(announcement) {
  update({ announcement });
  setTimeout(() => shared.announcement === announcement && update({ announcement: '' }), ANNOUNCEMENT_MILLIS);
}

export function EditingSwitch() {
  const { me, editing } = useShared();
  useEffect(() => {
    const timer = editing && setTimeout(() => update({ editing: null }), editing.untilMillis - Date.now());
    return () => clearTimeout(timer);
  }, [editing]);
  async function enable() {
    const { data, problem } = await call('editing', {});
    if (problem) announce(problem);
    else update({ editing: { permit: data.permit, untilMillis: Date.now() + data.seconds * 1000 } });
  }
  if (!me?.mayEdit) return null;
  return editing
    ? html`<button class="editing" onClick=${() => update({ editing: null })}>
      Stop editing (until ${clock(editing.untilMillis).slice(-8, -3)})
    </button>`
    : html`<button onClick=${enable}>Enable editing</button>`;
}

/** Opens the dialog for an edit. It appears only while editing is enabled. */
export function EditButton({ edit, children }) {
  const { editing } = useShared();
  return editing && html`<button onClick=${() => update({ edit })}>${children}</button>`;
}

export function EditHint({ children }) {
  const { editing, me } = useShared();
  return !editing && me.mayEdit && html`<${Note}>Choose “Enable editing” to ${children}.<//>`;
}
