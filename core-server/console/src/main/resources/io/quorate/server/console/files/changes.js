// The journal: who changed what and when.
import { useApi } from './api.js';
import { Ago, Difference, EditButton, EditHint, Facts, Filters, Loaded, PathLink, Section, SessionLink, Table, clock, html, to } from './parts.js';

const OPERATIONS = { '': 'all', create: 'create', set: 'set', delete: 'delete', setAcl: 'setAcl', setExpiry: 'setExpiry' };
const PERIODS = { '': 'whole journal', 5: 'last 5 minutes', 60: 'last hour', 360: 'last 6 hours' };
const RECENT_MAX = 8;
const RECENT_EVERY_MILLIS = 4000;

const GAP = 'Earlier changes are missing here, because this server loaded a snapshot. Another server may have them.';

export function Changes({ parameters }) {
  const result = useApi('changes', { ...parameters, traffic: parameters.traffic || 'hidden' });
  return html`<h1>Changes</h1>
    <${Filters} view="changes" parameters=${parameters} fields=${[
      ['path', 'Subtree, or part of a path'],
      ['who', 'Client, address or session'],
      ['operation', 'Operation', OPERATIONS],
      ['minutes', 'Time', PERIODS],
      ['traffic', 'Lock requests, queue items and histories', { '': 'hidden', shown: 'shown' }],
    ]} />
    <${Loaded} result=${result}>${({ rows, more, truncatedAtMillis }) => html`
      <section class="journal"><${Rows} rows=${rows} /></section>
      <${Truncation} millis=${truncatedAtMillis} />
      <p class="buttons">
        ${parameters.before && html`<a href=${to('changes', { ...parameters, before: '' })}>Newest changes</a>`}
        ${more && html`<a href=${to('changes', { ...parameters, before: rows.at(-1).zxid })}>Older changes</a>`}
      </p>`}<//>`;
}

export function RecentChanges({ filter }) {
  const result = useApi('changes', filter, RECENT_EVERY_MILLIS);
  return html`<${Section} title="Recent changes">
    <${Loaded} result=${result}>${({ rows, truncatedAtMillis }) => html`
      <${Rows} rows=${rows.slice(0, RECENT_MAX)} />
      ${rows.length <= RECENT_MAX && html`<${Truncation} millis=${truncatedAtMillis} />`}`}<//>
    <p><a href=${to('changes', { ...filter, traffic: 'shown' })}>${filter.path ? 'All changes at and below this path' : 'All changes of this session'}</a></p>
  <//>`;
}

const Truncation = ({ millis }) => millis > 0 && html`<p class="warning">
  The journal begins <${Ago} millis=${millis} />. It has dropped older changes to stay within journal.bytes.max.
</p>`;

function Rows({ rows }) {
  const ofZnode = (show) => (row) => (row.path ? show(row) : '');
  return html`<${Table} rows=${rows} empty="The journal has no such change." rowClass=${(row) => (row.path ? '' : row.operation)}
    id=${(row) => row.zxid + row.operation + row.path} columns=${[
      ['Time', (row) => html`<time title=${new Date(row.timeMillis).toString()}>${clock(row.timeMillis)}</time>`, 'data short'],
      ['Client', ofZnode((row) => html`<${Client} row=${row} />`), 'name'],
      ['Operation', (row) => (row.path ? html`<a href=${to('change', { zxid: row.zxid, path: row.path })}>${row.operation}</a>` : row.operation), 'short'],
      ['Znode', ofZnode((row) => html`<${PathLink} path=${row.path} />`)],
      ['Change', summaryOf, 'data'],
    ]} />`;
}

export const Client = ({ row: { session, name, identities } }) =>
  html`<${SessionLink} id=${session} name=${session ? name : 'the servers'} />${identities.length > 0 && ` (${identities.join(', ')})`}`;

function summaryOf({ operation, detail, before, after }) {
  if (operation === 'gap') return GAP;
  if (operation === 'set') return `${before ?? 'unknown'} → ${after ?? 'unknown'}`;
  return detail || (operation === 'create' ? after : before);
}

export function Change({ parameters: { zxid, path } }) {
  const result = useApi('change', { zxid, path }, 0);
  return html`<h1>Change of <${PathLink} path=${path} /></h1>
    <${Loaded} result=${result}>${({ row, difference, oldData }) => html`
      <${Facts} facts=${[
        ['Operation', row.operation],
        ['Time', html`${clock(row.timeMillis)}, <${Ago} millis=${row.timeMillis} />`],
        ['Client', html`<${Client} row=${row} />`],
        ['Address', row.address],
        ['Zxid', row.zxid],
        ['Detail', row.detail],
      ]} />
      ${['create', 'set', 'delete'].includes(row.operation) && html`<${Section} title="Difference"><${Difference} lines=${difference} /><//>`}
      ${row.operation === 'set' && oldData != null && html`
        <${EditButton} edit=${{ title: 'Restore the old data', action: 'SET', path, data: oldData }}>Restore the old data<//>
        <${EditHint}>restore the old data<//>`}`}<//>`;
}
