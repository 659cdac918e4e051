import { useShared } from './api.js';
import {
  Ago,
  Badge,
  EditButton,
  EditHint,
  Empty,
  Note,
  Section,
  Table,
  Tiles,
  TreeLink,
  html,
  nameOf,
  number,
  since,
} from './parts.js';
import { Missing, RecipeDetail, RecipeList, pathColumn, pathOf } from './recipes.js';

export const Queues = ({ parameters }) => html`<${RecipeList} kind="QUEUE" parameters=${parameters}>
  ${({ queues }, noMatch) => html`<${Section}>
    <${Table} rows=${queues.toSorted((one, other) => (other.dead > 0) - (one.dead > 0))} id=${pathOf}
      pageSizes=${[20, 8]}
      empty=${
        noMatch ||
        html`<${Empty} icon="queues" title="There is no queue."
          code=${'quorate.queue("/queues/orders", Codec.TEXT).put("order-1");'}>
        A queue appears with its first item:
      <//>`
      }
      columns=${[
        pathColumn('Queue', 'QUEUE'),
        ['Ready', (queue) => number(queue.ready), 'number'],
        ['In flight', (queue) => number(queue.inFlight), 'number'],
        ['Delayed', (queue) => number(queue.delayed), 'number extra'],
        [
          'Dead letters',
          (queue) => (queue.dead > 0 ? html`<${Badge} tone="weak">${number(queue.dead)}<//>` : 0),
          'number',
        ],
        ['Longest wait', ({ oldest }) => oldest && since(oldest.sinceMillis), 'number'],
      ]} />
  <//>`}
<//>`;

export const Queue = ({ parameters }) => html`<${RecipeDetail} kind="QUEUE" parameters=${parameters}>
  ${({ queues: [queue] }) =>
    queue ? html`<${Items} queue=${queue} />` : html`<${Missing} kind="QUEUE" noun="queue" />`}
<//>`;

const Items = ({ queue: { path, ready, inFlight, delayed, dead, oldest, deadLetters } }) => html`
  <${Tiles} tiles=${[
    { label: 'Ready', value: number(ready), note: oldest && `the oldest for ${since(oldest.sinceMillis)}` },
    { label: 'In flight', value: number(inFlight) },
    { label: 'Delayed', value: number(delayed) },
    { label: 'Dead letters', value: number(dead), note: dead > 0 && 'to requeue or delete', tone: 'weak' },
  ]} />
  ${
    oldest &&
    html`<${Section} title="Oldest ready item" tools=${html`<${TreeLink} path=${oldest.path} />`}>
    <p class="data">${oldest.preview || '(empty)'}</p>
  <//>`
  }
  <${Section} title="Dead letters">
    <${Table} rows=${deadLetters} id=${pathOf} empty="No item has failed too often." columns=${[
      ['Item', (item) => item.preview || nameOf(item.path), 'data'],
      ['Reason', (item) => item.reason, 'wide'],
      ['Attempts', (item) => item.attempts, 'number'],
      ['Failed', (item) => html`<${Ago} millis=${item.sinceMillis} />`],
      ['Data', (item) => html`<${TreeLink} path=${item.path} />`, 'short'],
      useShared().editing && [
        'Repair',
        (item) => html`
        <${EditButton} edit=${{ title: 'Requeue', action: 'REQUEUE', path: item.path }}>Requeue<//>${' '}
        <${EditButton} edit=${{ title: 'Delete', action: 'DELETE', path: item.path }}>Delete<//>`,
        'short wide',
      ],
    ].filter(Boolean)} />
    ${
      dead > deadLetters.length &&
      html`<${Note}>These are the first ${deadLetters.length}. <${TreeLink} path=${`${path}/dead`} /><//>`
    }
    ${dead > 0 && html`<${EditHint}>requeue or delete them<//>`}
  <//>`;
