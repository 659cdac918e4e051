import { useShared } from './api.js';
import { RecentChanges } from './changes.js';
import {
  Ago,
  Badge,
  ClientLink,
  EditButton,
  EditHint,
  Empty,
  Note,
  Notice,
  Section,
  Table,
  Tiles,
  duration,
  html,
  number,
} from './parts.js';
import { Missing, RecipeDetail, RecipeList, pathColumn, pathOf } from './recipes.js';

const TONES = { UP: 'good', DEGRADED: 'weak', DOWN: 'bad' };

const isUnhealthy = ({ preferred, missing, health }) =>
  preferred === 0 || missing > 0 || Object.keys(health).some((state) => state !== 'UP');

const some = (names, total) =>
  names.join(', ') + (total > names.length ? ` and ${number(total - names.length)} more` : '');

function instanceNames({ instances, count, missing }) {
  const ids = instances.map(({ instance, process }) => process || instance.id);
  return some(ids, count + missing);
}

const callerNames = ({ callers, callerCount }) => some([...new Set(callers.map(({ name }) => name))], callerCount);

function HealthCounts({ service: { count, health, preferred, missing, callerCount } }) {
  if (count + missing === 0) return html`<${Badge} tone=${callerCount > 0 ? 'bad' : 'weak'}>no instance<//>`;
  const unchecked = Object.values(health).reduce((rest, instances) => rest - instances, count);
  return html`${Object.entries(health).map(
    ([state, instances]) => html`<${Badge} tone=${TONES[state]}>${instances} ${state.toLowerCase()}<//> `,
  )}
    ${missing > 0 && html`<${Badge} tone="weak">${number(missing)} missing<//> `}
    ${preferred + unchecked === 0 && html`<${Badge} tone="bad">none available<//>`}
    ${unchecked > 0 && html`<${Badge}>${number(unchecked)} not checked<//>`}`;
}

export const Services = ({ parameters }) => html`<${RecipeList} kind="SERVICE" parameters=${parameters}>
  ${({ services }, noMatch) => html`<${Section}>
    <${Table} rows=${services.toSorted((one, other) => isUnhealthy(other) - isUnhealthy(one))} id=${pathOf}
      pageSizes=${[20, 8]}
      empty=${
        noMatch ||
        html`<${Empty} icon="services" title="No service is registered."
          code=${'quorate.register("payments", Instance.at(host, 8080)).start();'}>
        A service appears when its first instance registers, also through Curator or Spring Cloud:
      <//>`
      }
      columns=${[
        pathColumn('Service', 'SERVICE'),
        ['Health', (service) => html`<${HealthCounts} service=${service} />`, 'wide'],
        ['Instances', instanceNames, 'wide'],
        ['Callers', callerNames, 'extra'],
      ]} />
  <//>`}
<//>`;

export const Service = ({ parameters }) => html`<${RecipeDetail} kind="SERVICE" parameters=${parameters}
  badge=${({ services: [service] }) => service && html`<${HealthCounts} service=${service} />`}>
  ${({ services: [service] }) => html`
    ${service ? html`<${Instances} service=${service} />` : html`<${Missing} kind="SERVICE" noun="service" />`}
    ${service && html`<${Callers} service=${service} />`}
    <${RecentChanges} filter=${{ path: parameters.path, traffic: 'events', environment: '' }} />`}
<//>`;

export const InstanceState = ({ status: { instance, missing } }) => html`
  <${Badge} tone=${missing ? 'weak' : TONES[instance.health]}>${missing ? 'missing' : instance.health.toLowerCase()}<//>
  ${instance.draining && html` <${Badge}>draining<//>`}`;

const attributesOf = ({ attributes }) =>
  Object.entries(attributes)
    .flatMap((pair) => (pair[0] === 'health.reason' ? [] : pair.join('=')))
    .join(', ');

const Name = ({ instance, process, session }) => html`<${ClientLink} id=${session} name=${process || instance.id} />
  <div class="data note">${instance.uriText}</div>
  <div class="note">${[instance.zone, attributesOf(instance)].filter(Boolean).join(', ')}</div>`;

function Actions({ service, status: { instance, override, preferred } }) {
  const path = `${service.path}/${instance.id}`;
  const title = override?.draining ? 'Resume' : 'Drain';
  const isLast = preferred && service.instances.filter((it) => it.preferred && !it.missing).length <= 1;
  return html`<span class="together">
    <${EditButton} edit=${{ title, action: title.toUpperCase(), path, isLast }}>${title}<//>${' '}
    <${EditButton} edit=${{ title: 'Set weight', action: 'WEIGHT', path, weight: override?.weight }}>Set weight<//>
  </span>`;
}

export const InstanceTable = ({ service }) => html`<${Table} rows=${service.instances} id=${(it) => it.instance.id}
    pageSizes=${[20, 3]} empty="No instance is registered now." columns=${[
      ['Instance', (status) => html`<${Name} ...${status} />`, 'instance'],
      ['Health', (status) => html`<${InstanceState} status=${status} />`],
      ['Weight', ({ instance: { weight, warmth } }) => (warmth < 100 ? `${warmth}% of ${weight}` : weight), 'number'],
      ['Gets calls', (status) => (status.preferred ? 'yes' : 'no')],
      ['Reason', (status) => status.reason, 'wide whole'],
      ['Since', (status) => html`<${Ago} millis=${status.sinceMillis} />`],
      useShared().editing && ['Traffic', (status) => html`<${Actions} service=${service} status=${status} />`, 'wide'],
    ].filter(Boolean)} />
  <${Shown} rows=${service.instances} total=${service.count + service.missing} />
  <${EditHint}>drain an instance or set its weight<//>`;

function Instances({ service }) {
  const { count, preferred, missing, invalid, callerCount } = service;
  return html`
    ${invalid.length > 0 && html`<${Notice} tone="weak">Invalid or newer instances: ${invalid.join(', ')}.<//>`}
    <${Tiles} tiles=${[
      { label: 'Registered', value: number(count) },
      { label: 'Missing', value: number(missing), note: missing > 0 && 'crashed or cut off', tone: 'weak' },
      { label: 'Get calls', value: number(preferred) },
      { label: 'Callers', value: number(callerCount) },
    ]} />
    <${Section} title="Instances"><${InstanceTable} service=${service} /><//>`;
}

const Shown = ({ rows, total }) =>
  total > rows.length && html`<${Note}>The table has only ${rows.length} of ${number(total)} entries.<//>`;

const Callers = ({ service: { callers, callerCount } }) => html`<${Section} title="Callers">
  <${Table} rows=${callers} id=${(caller) => callers.indexOf(caller)} pageSizes=${[10, 3]}
    empty="No caller has reported." columns=${[
      ['Caller', ({ name, session }) => html`<${ClientLink} id=${session} name=${name} />`],
      ['A drain waits for', ({ drainDelayMillis }) => (drainDelayMillis ? duration(drainDelayMillis) : 'its calls')],
      ['Since', (caller) => html`<${Ago} millis=${caller.sinceMillis} />`, 'extra'],
    ]} />
  <${Shown} rows=${callers} total=${callerCount} />
<//>`;
