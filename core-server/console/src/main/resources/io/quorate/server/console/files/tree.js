// One znode with its children, the search, and the largest subtrees.
import { useApi } from './api.js';
import { RecentChanges } from './changes.js';
import { Ago, Badge, EditButton, Facts, Filters, Loaded, Note, PathLink, Section, SessionLink, Table, bytes, count, html, nameOf, number, parentOf, to } from './parts.js';
import { RecipeAt } from './recipes.js';

const WATCHERS_NAMED_MAX = 20;

export function Tree({ parameters }) {
  const path = parameters.path || '/';
  const result = useApi('znode', { path });
  return html`<${Crumbs} path=${path} />
    ${result.data && html`<${Actions} znode=${result.data} />`}
    <${RecipeAt} path=${path} />
    <${Loaded} result=${result}>${(znode) => html`
      ${znode.row.children > 0 && html`<${Children} row=${znode.row} parameters=${parameters} />`}
      ${znode.value.bytes > 0 && html`<${Data} value=${znode.value} />`}
      <${Details} znode=${znode} />`}<//>
    <${RecentChanges} filter=${{ path }} />`;
}

function Crumbs({ path }) {
  const above = [];
  for (let each = path; each !== '/'; each = parentOf(each)) above.unshift(parentOf(each));
  return html`<h1 class="path">
    ${above.map((each) => html`<${PathLink} path=${each} text=${each === '/' ? 'root' : nameOf(each)} /> / `)}${nameOf(path) || 'root'}
  </h1>`;
}

function Actions({ znode: { row: { path, children, ephemeral }, value } }) {
  return html`<p class="buttons">
    ${value.isText && value.data != null && html`<${EditButton} edit=${{ title: 'Edit', action: 'SET', path, data: value.data, asks: true }}>Edit data<//>`}
    ${!ephemeral && html`<${EditButton} edit=${{ title: 'Create a child', action: 'CREATE', path, asks: true }}>Create a child<//>`}
    ${children === 0 && html`<${EditButton} edit=${{ title: 'Delete', action: 'DELETE', path, leaves: true }}>Delete znode<//>`}
  </p>`;
}

function Children({ row: { path, children }, parameters }) {
  const { prefix, after } = parameters;
  const result = useApi('children', { path, prefix, after });
  return html`<${Section} title=${children === 1 ? '1 child' : number(children) + ' children'}>
    <div class="buttons">
      <${Filters} view="tree" parameters=${parameters} kept=${{ path }} fields=${[['prefix', 'Name begins with']]} />
      <${SearchForm} parameters=${{ path }} />
      <a href=${to('largest', { path })}>Largest subtrees</a>
    </div>
    <${Loaded} result=${result}>${({ rows, more }) => html`
      <${Rows} rows=${rows} textOf=${nameOf} />
      <p class="buttons">
        ${after && html`<a href=${to('tree', { path, prefix })}>First page</a>`}
        ${more && html`<a href=${to('tree', { path, prefix, after: nameOf(rows.at(-1).path) })}>Next page</a>`}
      </p>`}<//>
  <//>`;
}

const SearchForm = ({ parameters }) =>
  html`<${Filters} view="search" parameters=${parameters} kept=${{ path: parameters.path }} fields=${[['q', 'Any name below contains']]} action="Search" />`;

function Rows({ rows, textOf = (path) => path }) {
  const readable = (show) => (row) => (row.preview == null ? '' : show(row));
  return html`<${Table} rows=${rows} id=${(row) => row.path} empty="No znode matches." columns=${[
    ['Znode', ({ path, ephemeral }) => html`<${PathLink} path=${path} text=${textOf(path)} /> ${ephemeral && html`<${Badge}>ephemeral<//>`}`],
    ['Znodes in subtree', readable((row) => number(row.znodes)), 'number'],
    ['Data in subtree', readable((row) => bytes(row.bytes)), 'number'],
    ['Own data changed', readable((row) => row.modifiedMillis > 0 && html`<${Ago} millis=${row.modifiedMillis} />`)],
    ['Data', (row) => row.preview ?? 'You may not read this znode.', 'data'],
  ]} />`;
}

const Data = ({ value }) => html`<${Section} title=${`Data: ${value.format}, ${bytes(value.bytes)}`}>
  ${value.summary && html`<p class="lead">${value.summary}</p>`}
  <pre tabindex="0">${value.text}</pre>
  ${value.data == null && html`<${Note}>These are the first 64 KiB. The command quorate get prints all data.<//>`}
<//>`;

function Details({ znode: { row, stat, acl, quotas, owner, ownerName } }) {
  const watchers = useApi('watchers', { path: row.path }).data;
  return html`<${Section} title="Stat, access and quota">
    <${Facts} facts=${[
      ['Type', owner ? html`ephemeral, owned by <${SessionLink} id=${owner} name=${ownerName} />` : stat.container ? 'container' : 'persistent'],
      ['Created', stat.createdMillis > 0 && html`<${Ago} millis=${stat.createdMillis} />`],
      ['Modified', row.modifiedMillis > 0 && html`<${Ago} millis=${row.modifiedMillis} />`],
      ['Expires', stat.expiresAtMillis > 0 && new Date(stat.expiresAtMillis).toLocaleString('en-GB')],
      ['Subtree', `${count(row.znodes, 'znode')}, ${bytes(row.bytes)}`],
      ...['version', 'cversion', 'aversion', 'czxid', 'mzxid', 'pzxid'].map((name) => [name, stat[name]]),
      ['Access control list', acl.map(inWords).join('; ')],
      ...(quotas.length === 0 ? [['Quota', 'none']] : quotas.map((quota) => ['Quota of ' + quota.path, describe(quota)])),
      ['Watched by', !watchers ? 'unknown' : watchers.length === 0 ? 'nobody' : html`
        ${watchers.slice(0, WATCHERS_NAMED_MAX).map((session, index) => html`${index > 0 && ', '}<${SessionLink} id=${session.id} name=${session.name} />`)}
        ${watchers.length > WATCHERS_NAMED_MAX && ' and others'}`],
    ]} />
  <//>`;
}

/** Turns world:anyone:rw into world:anyone may read, write. */
function inWords(entry) {
  const permissions = { c: 'create', d: 'delete', r: 'read', w: 'write', a: 'administer' };
  const colon = entry.lastIndexOf(':');
  return `${entry.slice(0, colon)} may ${[...entry.slice(colon + 1)].map((letter) => permissions[letter]).join(', ') || 'do nothing'}`;
}

function describe({ limits, znodes, bytes: used }) {
  return [
    limits.countHard >= 0 && `${number(znodes)} of ${count(limits.countHard, 'znode')}`,
    limits.bytesHard >= 0 && `${bytes(used)} of ${bytes(limits.bytesHard)}`,
    limits.count >= 0 && `${number(znodes)} of ${count(limits.count, 'znode')} (soft)`,
    limits.bytes >= 0 && `${bytes(used)} of ${bytes(limits.bytes)} (soft)`,
  ].filter(Boolean).join(', ');
}

// These two views walk over the tree, so they load only once.

export function Search({ parameters }) {
  const result = useApi('search', parameters, 0);
  return html`<h1>Search below <${PathLink} path=${parameters.path ?? '/'} /></h1>
    <${SearchForm} parameters=${parameters} />
    <${Loaded} result=${result}>${({ rows, more }) => html`
      <section><${Rows} rows=${rows} /></section>
      ${more && html`<${Note}>These are the first 100 matches. Use a longer text or a smaller subtree.<//>`}`}<//>`;
}

export function Largest({ parameters }) {
  const result = useApi('largest', parameters, 0);
  return html`<h1>Largest subtrees below <${PathLink} path=${parameters.path ?? '/'} /></h1>
    <${Filters} view="largest" parameters=${parameters} kept=${{ path: parameters.path }} action="Sort"
      fields=${[['by', 'Size in', { '': 'znodes', bytes: 'bytes of data' }]]} />
    <${Loaded} result=${result}>${({ rows }) => html`<section><${Rows} rows=${rows} /></section>`}<//>`;
}
