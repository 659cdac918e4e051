// The journal: who changed what and when.
import { useApi } from './api.js';
import {
  Ago,
  Badge,
  ClientLink,
  Difference,
  EditButton,
  EditHint,
  Facts,
  Filters,
  Heading,
  Loaded,
  Notice,
  Section,
  Table,
  TreeLink,
  clock,
  html,
  to,
} from './parts.js';

const OPERATIONS = [
  ['', 'All operations'],
  ...['create', 'set', 'delete', 'setAcl', 'setExpiry'].map((name) => [name, name]),
];
const PERIODS = [
  ['', 'Whole journal'],
  ['5', 'Last 5 minutes'],
  ['60', 'Last hour'],
  ['360', 'Last 6 hours'],
];
const TRAFFIC = [
  ['', 'Without lock and queue traffic'],
  ['events', 'Only events of services and jobs'],
  ['shown', 'With lock and queue traffic'],
];
const RECENT_MAX = 8;
const RECENT_EVERY_MILLIS = 4000;

const GAP = 'Earlier changes are missing here, because this server loaded a snapshot. Another server may have them.';

export function Changes({ parameters }) {
  const result = useApi('changes', { ...parameters, traffic: parameters.traffic || 'hidden' });
  return html`<${Heading} title="Changes" />
    <${Filters} view="changes" parameters=${parameters} fields=${[
      ['path', 'Path or subtree'],
      ['who', 'Client or address'],
      ['operation', 'Operation', OPERATIONS],
      ['minutes', 'Time', PERIODS],
      ['traffic', 'Lock requests and histories', TRAFFIC],
    ]} />
    <${Loaded} result=${result}>${({ rows, more, truncatedAtMillis }) => html`
      <section class="journal"><${Rows} rows=${rows} pageSizes=${[25, 10]} /></section>
      <${Truncation} millis=${truncatedAtMillis} />
      <p class="buttons">
        ${
          parameters.before &&
          html`<a class="button" href=${to('changes', { ...parameters, before: '' })}>Newest changes</a>`
        }
        ${
          more &&
          html`<a class="button" href=${to('changes', { ...parameters, before: rows.at(-1).zxid })}>Older changes</a>`
        }
      </p>`}<//>`;
}

export function RecentChanges({ filter }) {
  const result = useApi('changes', filter, RECENT_EVERY_MILLIS);
  const all = html`<a class="quiet" href=${to('changes', { ...filter, traffic: 'shown' })}>All changes</a>`;
  return html`<${Section} title=${filter.traffic ? 'Recent events' : 'Recent changes'} tools=${all}>
    <${Loaded} result=${result}>${({ rows, truncatedAtMillis }) => html`
      <${filter.traffic ? Events : Rows} rows=${rows.slice(0, RECENT_MAX)} pageSizes=${[RECENT_MAX, 3]} />
      ${rows.length <= RECENT_MAX && html`<${Truncation} millis=${truncatedAtMillis} />`}`}<//>
  <//>`;
}

const Truncation = ({ millis }) =>
  millis > 0 &&
  html`<${Notice}>
  The journal begins <${Ago} millis=${millis} />. It has dropped older changes to stay within journal.bytes.max.
<//>`;

const Events = ({ rows, pageSizes }) => html`<${Table} rows=${rows} pageSizes=${pageSizes} empty="The journal has none."
  columns=${[['Time', (row) => clock(row.timeMillis), 'short time'], ['Event', (row) => row.event, 'wide']]} />`;

function Rows({ rows, pageSizes }) {
  return html`<div class="changes"><${Table} rows=${rows} pageSizes=${pageSizes} empty="The journal has no such change."
    rowClass=${(row) => (row.path ? '' : 'event')} id=${(row) => row.zxid + row.operation + row.path} columns=${[
      [
        'Time',
        (row) => html`<time title=${new Date(row.timeMillis).toString()}>${clock(row.timeMillis)}</time>`,
        'short time',
      ],
      ['Operation', (row) => html`<${Badge}>${row.operation}<//>`, 'short'],
      [
        'Change',
        (row) => html`
        ${row.path && html`<a class="path" href=${to('change', { zxid: row.zxid, path: row.path })}>${row.path}</a>`}
        <div class=${row.path ? 'data what' : 'what'}>${summaryOf(row)}</div>`,
        'wide change',
      ],
      ['Client', (row) => row.path && html`<${Actor} row=${row} />`, 'name'],
    ]} /></div>`;
}

function Actor({ row: { session, name, identities } }) {
  const names = identities.filter((identity) => identity !== 'super:'); // the servers' own mark for an admin
  return html`<${ClientLink} id=${session} name=${session ? name : 'the servers'} />
  ${names.length > 0 && ` (${names.join(', ')})`}`;
}

/** Shows the lines that a write has removed and added. Either side can be empty. */
const Replaced = ({ before, after }) => html`<span class="highlight">
  ${before && html`<del>${before}</del>`}${before && after && ' → '}${after && html`<ins>${after}</ins>`}
</span>`;

function summaryOf(row) {
  const { operation, detail, before, after } = row;
  if (operation === 'gap') return GAP;
  if (row.event) return html`<span class="highlight">${row.event}</span>`;
  if (operation !== 'set') return detail || (operation === 'create' ? after : before);
  return before != null && before === after
    ? after
    : html`<${Replaced} before=${before ?? 'unknown'} after=${after ?? 'unknown'} />`;
}

export function Change({ parameters: { zxid, path } }) {
  const result = useApi('change', { zxid, path }, 0);
  return html`<${Heading} title=${path} isPath parent=${[to('changes'), 'Changes']}
    badge=${result.data && html`<${Badge}>${result.data.row.operation}<//>`}>
      <a class="quiet" href=${to('changes', { path, traffic: 'shown' })}>
        All changes of this path</a><${TreeLink} path=${path} />
    <//>
    <${Loaded} result=${result}>${({ row, difference, oldData }) => html`
      <section><${Facts} facts=${[
        ['Time', html`${clock(row.timeMillis)}, <${Ago} millis=${row.timeMillis} />`],
        ['Client', html`<${Actor} row=${row} />`],
        ['Address', row.address],
        ['Zxid', row.zxid],
        ['Detail', row.detail],
      ]} /></section>
      ${
        ['create', 'set', 'delete'].includes(row.operation) &&
        html`<${Section} title="Difference" tools=${
          row.operation === 'set' &&
          oldData != null &&
          html`
        <${EditButton} edit=${{ title: 'Restore the old data', action: 'SET', path, data: oldData }}>
          Restore the old data
        <//>`
        }>
        <${Difference} lines=${difference} />
        ${row.operation === 'set' && oldData != null && html`<${EditHint}>restore the old data<//>`}
      <//>`
      }`}<//>`;
}
