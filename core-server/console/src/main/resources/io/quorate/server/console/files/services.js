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
import { Watchers } from './tree.js';

const TONES = { UP: 'good', DEGRADED: 'weak', DOWN: 'bad' };

const isUnhealthy = ({ preferred, missing, health }) =>
  preferred === 0 || missing > 0 || Object.keys(health).some((state) => state !== 'UP');

const some = (names, total) =>
  names.join(', ') + (total > names.length ? ` and ${number(total - names.length)} more` : '');

function instanceNames({ instances, count, missing }) {
  const ids = instances.map(({ instance }) => instance.id);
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
    <${RecentChanges} filter=${{ path: parameters.path }} />`}
<//>`;

const State = ({ member: { instance, missing } }) => html`
  <${Badge} tone=${missing ? 'weak' : TONES[instance.health]}>${missing ? 'missing' : instance.health.toLowerCase()}<//>
  ${instance.draining && html` <${Badge}>draining<//>`}`;

function overrideOf({ override }) {
  if (!override) return '';
  const changes = [override.draining && 'drained', override.weight !== null && 'weight set'].filter(Boolean);
  return `${changes.join(' and ')} by ${override.author}${override.reason && `: ${override.reason}`}`;
}

const attributesOf = ({ instance }) =>
  Object.entries(instance.attributes)
    .map((pair) => pair.join('='))
    .join(', ');

function Actions({ member: { path, override } }) {
  const title = override?.draining ? 'Resume' : 'Drain';
  return html`<span class="together">
    <${EditButton} edit=${{ title, action: title.toUpperCase(), path }}>${title}<//>${' '}
    <${EditButton} edit=${{ title: 'Set weight', action: 'WEIGHT', path, weight: override?.weight }}>Set weight<//>
  </span>`;
}

function Instances({ service: { count, preferred, missing, instances, invalid, callerCount } }) {
  const { editing } = useShared();
  const columns = [
    ['Instance', ({ instance, session }) => html`<${ClientLink} id=${session} name=${instance.id} />`],
    ['Health', (member) => html`<${State} member=${member} />`],
    ['Zone', ({ instance }) => instance.zone],
    ['Weight', ({ instance: { weight, warmth } }) => (warmth < 100 ? `${warmth}% of ${weight}` : weight), 'number'],
    ['Gets calls', (member) => (member.preferred ? 'yes' : 'no')],
    ['Address', ({ instance }) => instance.uriText, 'data wide'],
    instances.some(attributesOf) && ['Attributes', attributesOf, 'wide'],
    instances.some(overrideOf) && ['Override', overrideOf, 'wide'],
    ['Since', (member) => html`<${Ago} millis=${member.sinceMillis} />`, 'extra'],
    editing && ['Traffic', (member) => html`<${Actions} member=${member} />`, 'wide'],
  ];
  return html`
    ${invalid.length > 0 && html`<${Notice} tone="weak">Callers ignore invalid znodes: ${invalid.join(', ')}.<//>`}
    <${Tiles} tiles=${[
      { label: 'Registered', value: number(count) },
      { label: 'Missing', value: number(missing), note: missing > 0 && 'crashed or cut off', tone: 'weak' },
      { label: 'Get calls', value: number(preferred) },
      { label: 'Callers', value: number(callerCount) },
    ]} />
    <${Section} title="Instances">
      <${Table} rows=${instances} id=${pathOf} pageSizes=${[20, 4]} empty="No instance is registered now."
        columns=${columns.filter(Boolean)} />
      <${Shown} rows=${instances} total=${count + missing} />
      <${EditHint}>drain an instance or set its weight<//>
    <//>`;
}

const Shown = ({ rows, total }) =>
  total > rows.length && html`<${Note}>The table has only ${rows.length} of ${number(total)} entries.<//>`;

const Callers = ({ service: { path, callers, callerCount } }) => html`<${Section} title="Callers">
  <${Table} rows=${callers} id=${(caller) => callers.indexOf(caller)} pageSizes=${[10, 3]}
    empty="No caller has reported." columns=${[
      ['Caller', ({ name, session }) => html`<${ClientLink} id=${session} name=${name} />`],
      ['A drain waits for', ({ drainDelayMillis }) => (drainDelayMillis ? duration(drainDelayMillis) : 'its calls')],
      ['Since', (caller) => html`<${Ago} millis=${caller.sinceMillis} />`, 'extra'],
    ]} />
  <${Shown} rows=${callers} total=${callerCount} />
  <${Note}>Watched by <${Watchers} path=${path} />.<//>
<//>`;
