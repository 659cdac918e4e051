// The tree with the selected znode beside it.
import { shared, useApi } from './api.js';
import { RecentChanges } from './changes.js';
import {
  Ago,
  Badge,
  ClientLink,
  EditButton,
  Facts,
  Filters,
  Heading,
  Icon,
  Loaded,
  Note,
  RECIPES,
  Section,
  bytes,
  count,
  html,
  nameOf,
  number,
  parentOf,
  to,
  toRecipe,
} from './parts.js';

const { useEffect, useRef, useState } = preactHooks;

const BRANCH_EVERY_MILLIS = 4000;

/** Each open level costs a request, and a path can have thousands of levels. */
const LEVELS_OPENED_MAX = 16;

const ITEM = '[role=treeitem]';

function lineOf(path) {
  const names = path.split('/').filter(Boolean).slice(0, LEVELS_OPENED_MAX);
  return ['/', ...names.map((_name, index) => `/${names.slice(0, index + 1).join('/')}`)];
}

export function Tree({ parameters }) {
  const path = parameters.path || shared.environment || '/';
  const result = useApi('znode', { path });
  return html`<${Heading} title="Tree" />
    <div class="explorer">
      <section>
        <${Filters} view="tree" parameters=${parameters} kept=${{ path }}
          fields=${[['prefix', 'Children that begin with']]} />
        <${Outline} selected=${path} prefix=${parameters.prefix} />
      </section>
      <div key=${path}>
        <${Loaded} result=${result}>${(znode) => html`
          <${Details} znode=${znode} />
          ${znode.value.bytes > 0 && html`<${Data} path=${path} value=${znode.value} />`}`}<//>
        <${RecentChanges} filter=${{ path, environment: '' }} />
      </div>
    </div>`;
}

/** A flat list of items with levels. One item can have the focus, and the arrow keys move it. */
function Outline({ selected, prefix }) {
  const list = useRef();
  const [open, setOpen] = useState(new Set(lineOf(selected)));
  useEffect(() => setOpen((last) => new Set([...last, ...lineOf(selected)])), [selected]);
  const toggle = (path) =>
    setOpen((last) => new Set(last.has(path) ? [...last].filter((each) => each !== path) : [...last, path]));

  function press(event) {
    const items = [...list.current.querySelectorAll(ITEM)];
    const item = event.target.closest(ITEM);
    const at = items.indexOf(item);
    const expanded = item.getAttribute('aria-expanded');
    const focus = (target) => target?.focus();
    const action = {
      ArrowDown: () => focus(items[at + 1]),
      ArrowUp: () => focus(items[at - 1]),
      Home: () => focus(items[0]),
      End: () => focus(items.at(-1)),
      ArrowRight: () => (expanded === 'false' ? toggle(item.dataset.path) : expanded && focus(items[at + 1])),
      ArrowLeft: () =>
        expanded === 'true'
          ? toggle(item.dataset.path)
          : focus(items.slice(0, at).findLast((each) => Number(each.ariaLevel) < Number(item.ariaLevel))),
      Enter: () => item.click(),
    }[event.key];
    if (!action || event.altKey || event.metaKey) return;
    event.preventDefault();
    action();
  }

  return html`<div class="outline" role="tree" aria-label="Znodes" ref=${list} onKeyDown=${press}>
    <${Item} row=${{ path: '/', children: 1, preview: '' }} level=${1} tree=${{ selected, prefix, open, toggle }} />
  </div>`;
}

function Item({ row: { path, children, bytes: size, ephemeral, alias, preview }, level, tree }) {
  const element = useRef();
  const isSelected = path === tree.selected;
  const isOpen = children > 0 && tree.open.has(path);
  useEffect(() => {
    // Only the list scrolls. scrollIntoView would move the page as well.
    const { offsetTop, parentElement: list } = element.current;
    if (isSelected && (offsetTop < list.scrollTop || offsetTop > list.scrollTop + list.clientHeight - 30))
      list.scrollTop = offsetTop - list.clientHeight / 2;
  }, [isSelected]);
  function twist(event) {
    event.stopPropagation();
    tree.toggle(path);
  }
  return html`<div ref=${element} role="treeitem" aria-level=${level} aria-selected=${isSelected}
    aria-expanded=${children > 0 ? isOpen : undefined}
      tabindex=${isSelected || path === '/' ? 0 : -1} data-path=${path} style=${{ '--level': level }}
      class=${alias ? 'alias' : ''}
      onClick=${() => {
        location.hash = to('tree', { path });
      }}>
      <span class="twist" onClick=${twist}>
        ${children > 0 && html`<${Icon} name=${isOpen ? 'open' : 'closed'} />`}
      </span>
      <span class="path">${nameOf(path) || '/'}</span>${' '}
      <span class="note">${
        preview == null
          ? 'no access'
          : alias
            ? 'alias'
            : ephemeral
              ? 'ephemeral'
              : path !== '/' && children > 0 && `${number(children)}, ${bytes(size)}`
      }</span>
    </div>
    ${
      isOpen &&
      html`<${Branch} key=${isSelected ? tree.prefix : undefined} path=${path} level=${level + 1} tree=${tree} />`
    }`;
}

/** One page of children. The child on the way to the selected znode appears on every page. */
function Branch({ path, level, tree }) {
  const [starts, setStarts] = useState([]);
  const prefix = path === tree.selected ? tree.prefix : '';
  const { data, problem } = useApi('children', { path, prefix, after: starts.at(-1) }, BRANCH_EVERY_MILLIS);
  const onTheWay = lineOf(tree.selected).find((each) => each !== '/' && parentOf(each) === path);
  const isElsewhere =
    onTheWay && data && (data.more || starts.length > 0) && !data.rows.some((row) => row.path === onTheWay);
  const pinned = useApi(isElsewhere ? 'znode' : null, { path: onTheWay }, BRANCH_EVERY_MILLIS).data?.row;

  const line = (
    text,
    turn,
  ) => html`<div role="treeitem" aria-level=${level} aria-selected="false" tabindex="-1" class=${turn ? 'turn' : 'note'}
    style=${{ '--level': level }} onClick=${turn}><span class="twist" />${text}</div>`;
  function turnTo(event, next) {
    // This item vanishes, so the parent takes the focus.
    [...event.currentTarget.parentElement.children].find((each) => each.dataset.path === path).focus();
    setStarts(next);
  }
  if (!data) return line(problem ?? 'Loading…');
  return html`
    ${starts.length > 0 && line('Previous page', (event) => turnTo(event, starts.slice(0, -1)))}
    ${[pinned, ...data.rows]
      .filter(Boolean)
      .map((row) => html`<${Item} key=${row.path} row=${row} level=${level} tree=${tree} />`)}
    ${data.rows.length === 0 && line('No child matches.')}
    ${data.more && line('Next page', (event) => turnTo(event, [...starts, nameOf(data.rows.at(-1).path)]))}`;
}

const Data = ({ path, value }) => html`<${Section} title=${`Data: ${value.format}, ${bytes(value.bytes)}`}
  tools=${html`<${EditData} path=${path} value=${value} />`}>
  <pre tabindex="0">${value.text}</pre>
  ${value.data == null && html`<${Note}>These are the first 64 KiB. The command quorate get prints all data.<//>`}
<//>`;

const EditData = ({ path, value: { isText, data } }) =>
  isText &&
  data != null &&
  html`<${EditButton} edit=${{ title: 'Edit', action: 'SET', path, data, asks: true }}>Edit data<//>`;

function Details({ znode: { row, stat, value, acl, quotas, owner, ownerName, recipe } }) {
  const { path } = row;
  const tools = html`<div class="buttons">
    ${recipe && html`<a class="button" href=${toRecipe(recipe, path)}>Show in ${RECIPES[recipe].title}</a>`}
    ${value.bytes === 0 && html`<${EditData} path=${path} value=${value} />`}
    ${
      !row.ephemeral &&
      html`<${EditButton} edit=${{ title: 'Create a child', action: 'CREATE', path, asks: true }}>Create a child<//>`
    }
    ${
      row.children === 0 &&
      html`<${EditButton} edit=${{ title: 'Delete', action: 'DELETE', path, leaves: true }}>Delete znode<//>`
    }
  </div>`;
  return html`<${Section} title=${html`<span class="path">${path}</span> ${row.alias && html`<${Badge}>alias<//>`}`}
    tools=${tools}>
    ${row.alias && html`<${Note}>This znode makes other libraries wait for the request with the number before it.<//>`}
    <${Facts} facts=${[
      [
        'Type',
        owner
          ? html`ephemeral, owned by <${ClientLink} id=${owner} name=${ownerName} />`
          : stat.container
            ? 'container'
            : 'persistent',
      ],
      ['Created', stat.createdMillis > 0 && html`<${Ago} millis=${stat.createdMillis} />`],
      ['Modified', row.modifiedMillis > 0 && html`<${Ago} millis=${row.modifiedMillis} />`],
      ['Expires', stat.expiresAtMillis > 0 && new Date(stat.expiresAtMillis).toLocaleString('en-GB')],
      ['Children', number(row.children)],
      ['Subtree', `${count(row.znodes, 'znode')}, ${bytes(row.bytes)}`],
      ['Access control list', acl.map(inWords).join('; ')],
      ...quotas.map((quota) => [`Quota of ${quota.path}`, describe(quota)]),
    ]} />
    <p class="stat">
      ${['version', 'cversion', 'aversion', 'czxid', 'mzxid', 'pzxid'].map(
        (name) => html`<span>${name} <span class="data">${stat[name]}</span></span> `,
      )}
    </p>
  <//>`;
}

/** Turns world:anyone:rw into world:anyone may read, write. */
function inWords(entry) {
  const permissions = { c: 'create', d: 'delete', r: 'read', w: 'write', a: 'administer' };
  const colon = entry.lastIndexOf(':');
  if (entry.length - colon > Object.keys(permissions).length) return `${entry.slice(0, colon)} may do everything`;
  return `${entry.slice(0, colon)} may ${
    [...entry.slice(colon + 1)].map((letter) => permissions[letter]).join(', ') || 'do nothing'
  }`;
}

function describe({ limits, znodes, bytes: used }) {
  return [
    limits.countHard >= 0 && `${number(znodes)} of ${count(limits.countHard, 'znode')}`,
    limits.bytesHard >= 0 && `${bytes(used)} of ${bytes(limits.bytesHard)}`,
    limits.count >= 0 && `${number(znodes)} of ${count(limits.count, 'znode')} (soft)`,
    limits.bytes >= 0 && `${bytes(used)} of ${bytes(limits.bytes)} (soft)`,
  ]
    .filter(Boolean)
    .join(', ');
}
