// All recipes in one view, and the details of one recipe for the view of its znode.
import { useApi, useShared } from './api.js';
import { Client } from './changes.js';
import { Ago, Badge, Difference, EditButton, EditHint, Facts, Filters, Loaded, Note, PathLink, Section, SessionLink, Table, clock, count, html, nameOf, number, since, to } from './parts.js';
import { LongestHold, Timeline } from './timeline.js';

const KINDS = { LOCK: 'Lock', READ_WRITE_LOCK: 'Read-write lock', SEMAPHORE: 'Semaphore', ELECTION: 'Election' };
const WINDOWS = { '': '5 minutes', 1: '1 minute', 60: '1 hour', 360: '6 hours' };
const NAMED_MAX = 4;

const pathOf = (recipe) => recipe.path;
const pathColumn = (heading) => [heading, (recipe) => html`<${PathLink} path=${recipe.path} />`];
const holdersOf = (lock) => lock.requests.filter((request) => request.holds);
const waitersOf = (lock) => lock.requests.filter((request) => !request.holds);
const isElection = (lock) => lock.kind === 'ELECTION';

export function Recipes({ parameters }) {
  const result = useApi('recipes', parameters);
  return html`<h1>Recipes</h1>
    <${Filters} view="recipes" parameters=${parameters} fields=${[['q', 'Path contains'], ['minutes', 'Timeline of', WINDOWS]]} />
    <${Loaded} result=${result}>${({ locks, services, queues, configs, timeline, truncated }) => html`
      ${truncated && html`<p class="warning">Each list shows at most 100 recipes. Use the filter to find the others.</p>`}
      ${locks.map((lock) => lock.warnings.map((warning) => html`<p class="warning"><${PathLink} path=${lock.path} />: ${warning}</p>`))}
      <${Section} title="Who held what"><${Timeline} chart=${timeline} /><//>
      <${Section} title="Locks">
        <${Locks} locks=${locks.filter((lock) => !isElection(lock))} headings=${['Lock', 'Holder', 'Held for', 'Waiters, in order']} empty="No client holds a lock." />
      <//>
      <${Section} title="Leaders">
        <${Locks} locks=${locks.filter(isElection)} headings=${['Election', 'Leader', 'Has led for', 'Candidates, in order']} empty="No client takes part in an election." />
      <//>
      <${Section} title="Services">
        <${Table} rows=${services} id=${pathOf} empty="No instance is registered." columns=${[
          pathColumn('Service'),
          ['Instances', (service) => number(service.count), 'number'],
          ['Health', (service) => service.instances.map(({ instance }) => html`<span class="item">${instance.id} <${Health} instance=${instance} /></span> `)],
        ]} />
      <//>
      <${Section} title="Queues">
        <${Table} rows=${queues} id=${pathOf} empty="There is no queue." columns=${[
          pathColumn('Queue'),
          ['Ready', (queue) => number(queue.ready), 'number'],
          ['In flight', (queue) => number(queue.inFlight), 'number'],
          ['Delayed', (queue) => number(queue.delayed), 'number'],
          ['Dead letters', (queue) => (queue.dead > 0 ? html`<a class="badge bad" href=${to('tree', { path: queue.path })}>${number(queue.dead)}</a>` : 0), 'number'],
          ['Oldest ready item', ({ oldest }) => oldest && html`${oldest.preview}, <${Ago} millis=${oldest.sinceMillis} />`],
        ]} />
      <//>
      <${Section} title="Configuration">
        <${Table} rows=${configs} id=${pathOf} empty="No znode has a history, and /config is empty." columns=${[
          pathColumn('Configuration'),
          ['Version', (config) => config.version, 'number'],
          ['Changed', (config) => html`<${Ago} millis=${config.modifiedMillis} />`],
          ['Value', (config) => config.preview, 'data'],
        ]} />
      <//>`}<//>`;
}

function Locks({ locks, headings: [recipe, holder, time, waiters], empty }) {
  return html`<${Table} rows=${locks} id=${pathOf} empty=${empty} columns=${[
    pathColumn(recipe),
    [holder, (lock) => (lock.delayedUntilMillis ? 'nobody (lock delay)' : html`<${Owners} requests=${holdersOf(lock)} total=${holdersOf(lock).length} />`)],
    ['Token', (lock) => holdersOf(lock)[0]?.owner.token, 'data'],
    [time, (lock) => holdersOf(lock).slice(0, 1).map(timeOf)],
    [waiters, (lock) => html`<${Owners} requests=${waitersOf(lock)} total=${lock.waiters} />`],
  ]} />`;
}

const Owner = ({ request: { owner, mode, library } }) => html`<${SessionLink} id=${owner.session} name=${owner.name} />${modeOf(mode)}${library !== 'Quorate' && ` (${library})`}`;

const modeOf = (mode) => mode && ` (${isNaN(mode) ? mode : count(Number(mode), 'permit')})`;

const Owners = ({ requests, total }) => html`
  ${requests.slice(0, NAMED_MAX).map((request, index) => html`${index > 0 && ', '}<${Owner} request=${request} />`)}
  ${total > NAMED_MAX && ` and ${number(total - NAMED_MAX)} more`}`;

/** If the journal does not reach back to the grant, the time of the request is an upper limit. */
function timeOf({ holds, heldSinceMillis, requestedMillis }) {
  if (!holds) return since(requestedMillis);
  return heldSinceMillis ? since(heldSinceMillis) : 'at most ' + since(requestedMillis);
}

function Health({ instance: { health, draining } }) {
  const tone = health === 'DOWN' ? 'bad' : health === 'UP' && !draining ? 'good' : 'weak';
  return html`<${Badge} tone=${tone}>${health.toLowerCase()}${draining && ', draining'}<//>`;
}

// ---- one recipe

export function RecipeAt({ path }) {
  const result = useApi('recipe', { path });
  return (result.data || result.problem) && html`<${Loaded} result=${result}>${(data) => html`
    ${data.locks.map((lock) => html`<${Lock} lock=${lock} />`)}
    ${data.timeline.rows.length > 0 && html`<${Section} title="Who held it">
      <${LongestHold} spans=${data.timeline.rows[0].spans} />
      <${Timeline} chart=${data.timeline} />
    <//>`}
    ${data.services.map((service) => html`<${Service} service=${service} />`)}
    ${data.queues.map((queue) => html`<${Queue} queue=${queue} />`)}
    ${data.configs.map((config) => html`<${Config} config=${config} />`)}`}<//>`;
}

function Lock({ lock }) {
  const holders = holdersOf(lock);
  const [holds, waits] = isElection(lock) ? ['leads', 'candidate'] : ['holds', 'waits'];
  return html`<${Section} title=${KINDS[lock.kind]}>
    ${lock.warnings.map((warning) => html`<p class="warning">${warning}</p>`)}
    <p class="lead">
      ${lock.delayedUntilMillis
        ? `The last holder was lost. The lock delay keeps the others out until ${clock(lock.delayedUntilMillis)}.`
        : html`${isElection(lock) ? 'Led by ' : 'Held by '}<${Owners} requests=${holders} total=${holders.length} />${holders.length === 1 && html`<${Holding} request=${holders[0]} />`}.`}
      ${' '}${lock.waiters === 0 ? 'Nobody waits.' : `${count(lock.waiters, 'client')} ${lock.waiters === 1 ? 'waits' : 'wait'}.`}
    </p>
    <${Table} rows=${lock.requests} id=${(request) => request.owner.token} columns=${[
      ['Place', (request, index) => index + 1],
      ['State', (request) => html`<${Badge} tone=${request.holds && !request.idle ? 'good' : ''}>${request.idle ? 'idle' : request.holds ? holds : waits}<//>`],
      ['Client', (request) => html`<${Owner} request=${request} />`],
      ['For', timeOf],
      ['Fencing token', (request) => request.owner.token, 'data'],
      ['Session', (request) => request.owner.session, 'data'],
    ]} />
  <//>`;
}

function Holding({ request }) {
  const address = useApi('session', { id: request.owner.session }, 0).data?.session.connection?.address;
  return [address && ` at ${address}`, ` for ${timeOf(request)}`, request.heldSinceMillis > 0 && `, since ${clock(request.heldSinceMillis)}`];
}

const Service = ({ service }) => html`<${Section} title=${'Service with ' + count(service.count, 'instance')}>
  <${Table} rows=${service.instances} id=${pathOf} columns=${[
    ['Instance', ({ path, instance }) => html`<${PathLink} path=${path} text=${instance.id} />`],
    ['Health', ({ instance }) => html`<${Health} instance=${instance} />`],
    ['Address', ({ instance }) => `${instance.scheme}://${instance.host}:${instance.port}`, 'data'],
    ['Zone', ({ instance }) => instance.zone],
    ['Weight', ({ instance }) => instance.weight, 'number'],
    ['Attributes', ({ instance }) => Object.entries(instance.attributes).map((pair) => pair.join('=')).join(', ')],
    ['Registered', (member) => html`<${Ago} millis=${member.sinceMillis} />`],
    ['Session', (member) => html`<${SessionLink} id=${member.session} />`, 'data'],
  ]} />
<//>`;

const Queue = ({ queue }) => html`
  <${Section} title="Queue">
    <${Facts} facts=${[
      ['Ready', number(queue.ready)],
      ['In flight', number(queue.inFlight)],
      ['Delayed', number(queue.delayed)],
      ['Dead letters', number(queue.dead)],
      ['Oldest ready item', queue.oldest && html`<${PathLink} path=${queue.oldest.path} text=${queue.oldest.preview || '(empty)'} />, <${Ago} millis=${queue.oldest.sinceMillis} />`],
    ]} />
  <//>
  <${Section} title="Dead letters">
    <${Table} rows=${queue.deadLetters} id=${pathOf} columns=${[
      ['Item', (item) => html`<${PathLink} path=${item.path} text=${item.preview || nameOf(item.path)} />`],
      ['Reason', (item) => item.reason],
      ['Attempts', (item) => item.attempts, 'number'],
      ['Failed', (item) => html`<${Ago} millis=${item.sinceMillis} />`],
      useShared().editing && ['Repair', ({ path }) => html`
        <${EditButton} edit=${{ title: 'Requeue', action: 'REQUEUE', path }}>Requeue<//>${' '}
        <${EditButton} edit=${{ title: 'Delete', action: 'DELETE', path }}>Delete<//>`],
    ].filter(Boolean)} />
    ${queue.dead > queue.deadLetters.length && html`<${Note}>The others are in <${PathLink} path=${queue.path + '/dead'} />.<//>`}
    ${queue.dead > 0 && html`<${EditHint}>requeue or delete them<//>`}
  <//>`;

const Config = ({ config: { path, versions } }) => html`<${Section} title="Versions of this configuration">
  ${versions.map(({ version, timeMillis, change, difference, data }, index) => html`<details key=${version} open=${index === 0 || undefined}>
    <summary>Version ${version}${index === 0 && ' (current)'}${timeMillis > 0 && html`, ${clock(timeMillis)}, <${Ago} millis=${timeMillis} />`}${change?.name && ', by ' + change.name}</summary>
    ${change && html`<${Note}>Written by <${Client} row=${change} /> at ${change.address}.<//>`}
    <${Difference} lines=${difference} />
    ${index > 0 && data != null && html`<p>
      <${EditButton} edit=${{ title: 'Roll back to version ' + version, action: 'SET', path, data }}>Roll back to version ${version}<//>
    </p>`}
  </details>`)}
  ${versions.length > 1 && html`<${EditHint}>roll back to an earlier version<//>`}
<//>`;
