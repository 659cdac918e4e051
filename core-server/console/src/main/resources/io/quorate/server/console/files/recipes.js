// All recipes in one view, and the details of one recipe for the view of its znode.
import { useApi } from './api.js';
import { Ago, Badge, Difference, EditButton, EditHint, Facts, Filters, Loaded, Note, PathLink, Section, SessionLink, Table, clock, count, html, nameOf, number, since } from './parts.js';
import { Timeline } from './timeline.js';

const KINDS = { LOCK: 'Lock', READ_WRITE_LOCK: 'Read-write lock', SEMAPHORE: 'Semaphore', ELECTION: 'Election' };
const WINDOWS = { '': '5 minutes', 1: '1 minute', 60: '1 hour', 360: '6 hours' };
const NAMED_MAX = 4;

const pathOf = (recipe) => recipe.path;
const pathColumn = (heading) => [heading, (recipe) => html`<${PathLink} path=${recipe.path} />`];
const holdersOf = (line) => line.requests.filter((request) => request.holds);
const waitersOf = (line) => line.requests.filter((request) => !request.holds);
const isElection = (line) => line.kind === 'ELECTION';

export function Recipes({ parameters }) {
  const result = useApi('recipes', parameters);
  return html`<h1>Recipes</h1>
    <${Filters} view="recipes" parameters=${parameters} fields=${[['q', 'Path contains'], ['minutes', 'Timeline of', WINDOWS]]} />
    <${Loaded} result=${result}>${({ lines, services, queues, configs, timeline, truncated }) => html`
      ${truncated && html`<p class="warning">Each list shows at most 100 recipes. Use the filter to find the others.</p>`}
      <${Section} title="Who held what"><${Timeline} chart=${timeline} /><//>
      <${Section} title="Locks">
        <${Lines} lines=${lines.filter((line) => !isElection(line))} headings=${['Lock', 'Holder', 'Held for', 'Waiters, in order']} empty="No client holds a lock." />
      <//>
      <${Section} title="Leaders">
        <${Lines} lines=${lines.filter(isElection)} headings=${['Election', 'Leader', 'Has led for', 'Candidates, in order']} empty="No client takes part in an election." />
      <//>
      <${Section} title="Services">
        <${Table} rows=${services} id=${pathOf} empty="No instance is registered." columns=${[
          pathColumn('Service'),
          ['Instances', (service) => number(service.count), 'number'],
          ['Health', (service) => service.instances.slice(0, 2 * NAMED_MAX).map(({ instance }) => html`<span class="item">${instance.id} <${Health} instance=${instance} /></span> `)],
        ]} />
      <//>
      <${Section} title="Queues">
        <${Table} rows=${queues} id=${pathOf} empty="There is no queue." columns=${[
          pathColumn('Queue'),
          ['Ready', (queue) => number(queue.ready), 'number'],
          ['In flight', (queue) => number(queue.inFlight), 'number'],
          ['Delayed', (queue) => number(queue.delayed), 'number'],
          ['Dead letters', (queue) => (queue.dead > 0 ? html`<${Badge} tone="bad">${number(queue.dead)}<//>` : 0), 'number'],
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

function Lines({ lines, headings: [recipe, holder, time, waiters], empty }) {
  return html`<${Table} rows=${lines} id=${pathOf} empty=${empty} columns=${[
    pathColumn(recipe),
    [holder, (line) => (line.delayedUntilMillis ? 'nobody (lock delay)' : html`<${Owners} requests=${holdersOf(line)} total=${holdersOf(line).length} />`)],
    ['Token', (line) => holdersOf(line)[0]?.owner.token, 'data'],
    [time, (line) => holdersOf(line).slice(0, 1).map(timeOf)],
    [waiters, (line) => html`<${Owners} requests=${waitersOf(line)} total=${line.waiters} />`],
  ]} />`;
}

const Owner = ({ request: { owner, mode } }) => html`<${SessionLink} id=${owner.session} name=${owner.name} />${modeOf(mode)}`;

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
  const { data } = useApi('recipe', { path });
  return data && html`
    ${data.lines.map((line) => html`<${Line} line=${line} />`)}
    ${data.timeline.rows.length > 0 && html`<${Section} title="Who held it"><${Timeline} chart=${data.timeline} /><//>`}
    ${data.services.map((service) => html`<${Service} service=${service} />`)}
    ${data.queues.map((queue) => html`<${Queue} queue=${queue} />`)}
    ${data.configs.map((config) => html`<${Config} config=${config} />`)}`;
}

function Line({ line }) {
  const holders = holdersOf(line);
  const [holds, waits] = isElection(line) ? ['leads', 'candidate'] : ['holds', 'waits'];
  return html`<${Section} title=${KINDS[line.kind]}>
    <p class="lead">
      ${line.delayedUntilMillis
        ? `The last holder was lost. The lock delay keeps the others out until ${clock(line.delayedUntilMillis)}.`
        : html`${isElection(line) ? 'Led by ' : 'Held by '}<${Owners} requests=${holders} total=${holders.length} />${holders.length === 1 && ' for ' + timeOf(holders[0])}.`}
      ${' '}${line.waiters === 0 ? 'Nobody waits.' : `${count(line.waiters, 'client')} ${line.waiters === 1 ? 'waits' : 'wait'}.`}
    </p>
    <${Table} rows=${line.requests} id=${(request) => request.owner.token} columns=${[
      ['Place', (request, index) => index + 1],
      ['State', (request) => html`<${Badge} tone=${request.holds ? 'good' : ''}>${request.holds ? holds : waits}<//>`],
      ['Client', (request) => html`<${Owner} request=${request} />`],
      ['For', timeOf],
      ['Fencing token', (request) => request.owner.token, 'data'],
      ['Session', (request) => request.owner.session, 'data'],
    ]} />
  <//>`;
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
      ['Repair', ({ path }) => html`
        <${EditButton} edit=${{ title: 'Requeue', action: 'REQUEUE', path }}>Requeue<//>${' '}
        <${EditButton} edit=${{ title: 'Delete', action: 'DELETE', path }}>Delete<//>`],
    ]} />
    ${queue.dead > queue.deadLetters.length && html`<${Note}>The others are in <${PathLink} path=${queue.path + '/dead'} />.<//>`}
    ${queue.dead > 0 && html`<${EditHint}>requeue or delete them<//>`}
  <//>`;

const Config = ({ config: { path, versions } }) => html`<${Section} title="Versions of this configuration">
  ${versions.map(({ version, timeMillis, difference, data }, index) => html`<details key=${version} open=${index === 0 || undefined}>
    <summary>Version ${version}${index === 0 && ' (current)'}, <${Ago} millis=${timeMillis} /></summary>
    <${Difference} lines=${difference} />
    ${index > 0 && data != null && html`<p>
      <${EditButton} edit=${{ title: 'Roll back to version ' + version, action: 'SET', path, data }}>Roll back to version ${version}<//>
    </p>`}
  </details>`)}
  ${versions.length > 1 && html`<${EditHint}>roll back to an earlier version<//>`}
<//>`;
