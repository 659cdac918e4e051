import { RecentChanges } from './changes.js';
import { Ago, Badge, ClientLink, Empty, Note, Section, Table, Tiles, html, number } from './parts.js';
import { Missing, RecipeDetail, RecipeList, pathColumn, pathOf } from './recipes.js';
import { Watchers } from './tree.js';

const TONES = { UP: 'good', DEGRADED: 'weak', DOWN: 'bad' };

const isUnhealthy = ({ count, health }) => count === 0 || Object.keys(health).some((state) => state !== 'UP');

function HealthCounts({ service: { count, health } }) {
  if (count === 0) return html`<${Badge} tone="weak">no instance<//>`;
  const unchecked = Object.values(health).reduce((rest, instances) => rest - instances, count);
  return html`${Object.entries(health).map(
    ([state, instances]) => html`<${Badge} tone=${TONES[state]}>${instances} ${state.toLowerCase()}<//> `,
  )}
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
        [
          'Instances',
          ({ count, instances }) =>
            instances.map(({ instance }) => instance.id).join(', ') +
            (count > instances.length ? ` and ${number(count - instances.length)} more` : ''),
          'wide',
        ],
      ]} />
  <//>`}
<//>`;

export const Service = ({ parameters }) => html`<${RecipeDetail} kind="SERVICE" parameters=${parameters}
  badge=${({ services: [service] }) => service && html`<${HealthCounts} service=${service} />`}>
  ${({ services: [service] }) => html`
    ${service ? html`<${Instances} service=${service} />` : html`<${Missing} kind="SERVICE" noun="service" />`}
    <${RecentChanges} filter=${{ path: parameters.path }} />`}
<//>`;

const Instances = ({ service: { path, count, instances } }) => html`
  <${Tiles} tiles=${[
    { label: 'Instances', value: number(count) },
    { label: 'Available', value: number(instances.filter(({ instance }) => instance.available).length) },
    { label: 'Draining', value: number(instances.filter(({ instance }) => instance.draining).length) },
    { label: 'Zones', value: number(new Set(instances.map(({ instance }) => instance.zone).filter(Boolean)).size) },
  ]} />
  <${Section} title="Instances">
    <${Table} rows=${instances} id=${pathOf} pageSizes=${[20, 4]} empty="No instance is registered now." columns=${[
      ['Instance', ({ instance, session }) => html`<${ClientLink} id=${session} name=${instance.id} />`],
      [
        'Health',
        ({ instance: { health, draining } }) =>
          html`<${Badge} tone=${TONES[health]}>${health.toLowerCase()}<//> ${draining && html`<${Badge}>draining<//>`}`,
      ],
      ['Zone', ({ instance }) => instance.zone],
      ['Weight', ({ instance }) => instance.weight, 'number'],
      ['Address', ({ instance }) => `${instance.scheme}://${instance.host}:${instance.port}`, 'data wide'],
      [
        'Attributes',
        ({ instance }) =>
          Object.entries(instance.attributes)
            .map((pair) => pair.join('='))
            .join(', '),
        'wide',
      ],
      ['Registered', (member) => html`<${Ago} millis=${member.sinceMillis} />`, 'extra'],
    ]} />
    ${
      count > instances.length &&
      html`<${Note}>The table and the numbers above cover only ${instances.length} of ${number(count)} instances.<//>`
    }
    <${Note}>Watched by <${Watchers} path=${path} />.<//>
  <//>`;
