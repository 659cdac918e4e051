// Work queues and their dead letters.
import { now, useApi, useShared } from './api.js';
import {
  Ago,
  Badge,
  ClientLink,
  EditButton,
  EditHint,
  Empty,
  Facts,
  Heading,
  Loaded,
  Note,
  Notice,
  Section,
  Table,
  Tiles,
  bytes,
  count,
  duration,
  html,
  number,
  to,
  toRecipe,
} from './parts.js';
import { Missing, RecipeDetail, RecipeList, pathColumn, pathOf } from './recipes.js';

const { useRef } = preactHooks;

const SAMPLE_MILLIS_MIN = 1000;

/** Shows the deliveries per second between two answers of the server. The counter wraps at 2^31. */
function Rate({ status }) {
  const last = useRef({ status, millis: now(), text: '…' });
  const millis = now() - last.current.millis;
  if (status !== last.current.status && millis >= SAMPLE_MILLIS_MIN) {
    const rate = (((status.deliveries - last.current.status.deliveries) & 0x7fffffff) * 1000) / millis;
    last.current = { status, millis: now(), text: `${rate < 10 ? rate.toFixed(1) : number(rate)}/s` };
  }
  return last.current.text;
}

const ageOf = ({ ageMillis }) => (ageMillis ? duration(ageMillis) : 'none');
const waitingOf = ({ ready, behindKey, isDelayedCut }) => (isDelayedCut ? '≤ ' : '') + number(ready + behindKey);
const delayedOf = ({ delayed, isDelayedCut }) => (isDelayedCut ? '≥ ' : '') + number(delayed);

function stateOf({ problem, isBacklogOld, status }) {
  if (problem) return html`<${Badge} tone="bad">unreadable<//>`;
  if (status.isPaused) return html`<${Badge} tone="weak">paused<//>`;
  if (isBacklogOld) return html`<${Badge} tone="bad">old backlog<//>`;
  if (status.blockedKeys) return html`<${Badge} tone="weak">${count(status.blockedKeys, 'blocked key')}<//>`;
  if (!status.consumers) return html`<${Badge} tone=${status.ageMillis ? 'weak' : ''}>no consumer<//>`;
  return html`<${Badge}>active<//>`;
}

const NO_QUEUE = html`<${Empty} icon="queues" title="There is no queue."
  code=${'quorate.queue("/queues/mail", Mail.class).put(mail);'}>
  A queue appears with its first item or consumer:
<//>`;

export const Queues = ({ parameters }) => html`<${RecipeList} kind="QUEUE" parameters=${parameters}>
  ${({ queues }, noMatch) => html`<${Section}>
    <${Table} rows=${queues} id=${pathOf} empty=${noMatch || NO_QUEUE} columns=${[
      pathColumn('Queue', 'QUEUE'),
      ['State', stateOf],
      ['Waiting', ({ status }) => waitingOf(status), 'number'],
      ['Delayed', ({ status }) => delayedOf(status), 'number extra'],
      ['Age', ({ status }) => ageOf(status), 'number extra'],
      ['Rate', ({ status }) => html`<${Rate} status=${status} />`, 'number extra'],
      ['Consumers', ({ status }) => number(status.consumers), 'number extra'],
      ['Dead letters', ({ status }) => number(status.dead), 'number'],
    ]} />
  <//>`}
<//>`;

export const Queue = ({ parameters }) => html`<${RecipeDetail} kind="QUEUE" parameters=${parameters}
  badge=${({ queues: [queue] }) => queue && stateOf(queue)}>
  ${({ queues: [it] }) => (it ? html`<${Details} ...${it} />` : html`<${Missing} kind="QUEUE" noun="queue" />`)}
<//>`;

const Action = ({ title, children, ...edit }) =>
  html`<${EditButton} edit=${{ title, action: 'QUEUE', ...edit }}>${children ?? title}<//>`;

const LetterActions = ({ path, id, next }) => html`<div class="buttons">
  <${Action} title="Retry the dead letter" change="RETRY" ...${{ path, id, next }}>Retry<//>
  <${Action} title="Delete the dead letter" change="DELETE" ...${{ path, id, next }}>Delete<//>
</div>`;

function Details({ path, problem, status, isBacklogOld, consumers, oldest, deadLetters }) {
  if (problem) return html`<${Notice} tone="bad">${problem}<//>`;
  return html`<${Tiles} tiles=${[
    {
      label: 'Waiting',
      value: waitingOf(status),
      note: `${number(status.behindKey)} behind a key`,
    },
    { label: 'Delayed', value: delayedOf(status) },
    { label: 'Age', value: ageOf(status), note: isBacklogOld && 'old backlog', tone: 'bad' },
    { label: 'Deliveries', value: html`<${Rate} status=${status} />`, note: `${number(status.inFlight)} running` },
    {
      label: 'Dead letters',
      value: number(status.dead),
      note: status.blockedKeys > 0 && count(status.blockedKeys, 'blocked key'),
      tone: 'weak',
    },
  ]} />
  <${DeadLetters} path=${path} status=${status} letters=${deadLetters} />
  <${Section} title="Consumers" tools=${html`<div class="buttons">
    ${
      status.isPaused
        ? html`<${Action} title="Resume the queue" change="RESUME" path=${path} />`
        : html`<${Action} title="Pause the queue" change="PAUSE" path=${path} />`
    }
    <${Action} title="Purge the queue" change="PURGE" path=${path} />
  </div>`}>
    <${Table} rows=${consumers} id=${(it) => it.id} pageSizes=${[10, 2]} empty="The queue has no consumer." columns=${[
      ['Client', ({ session, name }) => html`<${ClientLink} id=${session} name=${name} />`, 'name'],
      ['Since', (it) => html`<${Ago} millis=${it.sinceMillis} />`, 'short'],
    ]} />
    ${status.consumers > consumers.length && html`<${Note}>The queue has ${number(status.consumers)} consumers.<//>`}
    ${oldest && html`<${Note}>The oldest ready item is ${oldest.id}: ${oldest.preview}<//>`}
    <${EditHint}>pause or purge the queue, or to retry or delete dead letters<//>
  <//>`;
}

const DeadLetters = ({ path, status, letters }) => html`<${Section} title="Dead letters" tools=${
  letters.length > 0 &&
  html`<div class="buttons">
    <${Action} title="Retry all dead letters" change="RETRY_ALL" path=${path}>Retry all<//>
    <${Action} title="Delete all dead letters" change="DELETE_ALL" path=${path}>Delete all<//>
  </div>`
}>
  <${Table} rows=${letters} id=${(it) => it.id} pageSizes=${[10, 2]} empty="There is no dead letter." columns=${[
    ['Id', ({ id }) => html`<a class="path" href=${to('letter', { path, id })}>${id}</a>`],
    ['Key', ({ key }) => key && html`<span class="path">${key}</span>`, 'extra'],
    ['Cause', (it) => it.cause.split('\n')[0], 'wide'],
    ['Payload', (it) => it.preview, 'extra'],
    ['Since', (it) => html`<${Ago} millis=${it.sinceMillis} />`, 'short extra'],
    useShared().editing && ['Repair', ({ id }) => html`<${LetterActions} path=${path} id=${id} />`, 'short extra'],
  ].filter(Boolean)} />
  ${
    status.dead > letters.length &&
    html`<${Note}>These are the first ${letters.length}. The command quorate queue dead prints more.<//>`
  }
  ${
    status.blockedKeys > 0 &&
    html`<${Note}>A dead letter blocks the later items of its key until you retry or delete it.<//>`
  }
<//>`;

export function DeadLetter({ parameters: { path = '/', id = '' } }) {
  const queue = toRecipe('QUEUE', path);
  return html`<${Heading} title=${id || 'Dead letter'} isPath parent=${[queue, 'Queue']} />
    <${Loaded} result=${useApi('letter', { path, id }, 0)}>${({ letter, payload }) => html`
      <${Section} title="Dead letter" tools=${html`<${LetterActions} path=${path} id=${id} next=${queue} />`}>
        <${Facts} facts=${[
          ['Queue', path],
          ['Key', letter.key],
          ['Priority', letter.priority],
          ['Attempts', letter.attempts],
          ['Put', html`<${Ago} millis=${letter.putMillis} />`],
          ['Dead since', html`<${Ago} millis=${letter.sinceMillis} />`],
        ]} />
        <${EditHint}>retry or delete it<//>
      <//>
      <${Section} title="Cause"><pre tabindex="0">${letter.cause}</pre><//>
      <${Section} title=${`Payload: ${payload.format}, ${bytes(payload.bytes)}`}>
        <pre tabindex="0">${payload.text}</pre>
        ${
          payload.data == null &&
          html`<${Note}>These are the first 64 KiB. The command quorate queue dead prints all data.<//>`
        }
      <//>`}<//>`;
}
