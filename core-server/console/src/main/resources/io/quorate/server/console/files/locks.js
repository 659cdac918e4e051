// Locks, semaphores and elections. They all consist of holders and waiters.
import { useApi, useShared } from './api.js';
import {
  Badge,
  ClientLink,
  EditButton,
  EditHint,
  Empty,
  Filters,
  Notice,
  Section,
  Table,
  Tiles,
  clock,
  count,
  html,
  number,
  since,
} from './parts.js';
import { RecipeDetail, RecipeList, pathColumn, pathOf } from './recipes.js';
import { PAUSES, Timeline, modeOf } from './timeline.js';

const KINDS = { LOCK: 'lock', READ_WRITE_LOCK: 'read-write lock', SEMAPHORE: 'semaphore', ELECTION: 'election' };
const PERIODS = { 1: 'Last minute', 5: 'Last 5 minutes', 60: 'Last hour', 360: 'Last 6 hours' };
const NAMED_MAX = 3;

const holdersOf = (lock) => lock.requests.filter((request) => request.holds);
const waitersOf = (lock) => lock.requests.filter((request) => !request.holds);
const periodField = (usual) => [
  'minutes',
  'Period of the timeline',
  Object.entries(PERIODS).map(([minutes, text]) => [Number(minutes) === usual ? '' : minutes, text]),
];

export const Locks = ({ parameters }) => html`<${List} kind="LOCK" parameters=${parameters} minutes=${1}
  headings=${['Who held which lock', 'Held now', 'Lock', 'Holder', 'Held for', 'Waiters, in order']}
  empty=${html`<${Empty} icon="locks" title="No client holds a lock now." code="quorate lock /locks/report -- sleep 60">
    A lock or a semaphore appears while a client holds it or waits for it. Try one:
  <//>`} />`;

export const Leaders = ({ parameters }) => html`<${List} kind="ELECTION" parameters=${parameters} minutes=${60}
  headings=${['Who led when', 'Leaders now', 'Election', 'Leader', 'Has led for', 'Next in line']}
  empty=${html`<${Empty} icon="leaders" title="No client takes part in an election."
  code=${'quorate.leader("/leaders/billing", "billing-1").start();'}>
    An election appears when its first candidate starts:
  <//>`} />`;

function List({ kind, parameters, minutes, headings: [past, present, recipe, holder, time, waiters], empty }) {
  const urgency = (lock) => 2 * (lock.warnings.length > 0) + lock.blocks;
  return html`<${RecipeList} kind=${kind} parameters=${parameters} defaults=${{ minutes }}
    fields=${[periodField(minutes)]}>
    ${({ locks, timeline }, noMatch) => html`
      ${
        timeline.rows.length > 0 &&
        html`<${Section} title=${past}><${Timeline} chart=${timeline} locks=${locks} kind=${kind} /><//>`
      }
      <${Section} title=${present}>
        <${Table} rows=${locks.toSorted((one, other) => urgency(other) - urgency(one))} id=${pathOf}
          empty=${noMatch || empty} columns=${[
            pathColumn(recipe, kind),
            ['State', (lock) => html`<${State} lock=${lock} />`],
            [holder, (lock) => html`<${Owners} requests=${holdersOf(lock)} total=${lock.holders} />`],
            [time, (lock) => holdersOf(lock).slice(0, 1).map(timeOf), 'short'],
            ['Fencing token', (lock) => holdersOf(lock)[0]?.owner.token, 'data short extra'],
            [waiters, (lock) => html`<${Owners} requests=${waitersOf(lock)} total=${lock.waiters} />`, 'wide'],
          ]} />
      <//>`}
  <//>`;
}

function State({ lock }) {
  const holders = holdersOf(lock);
  const [tone, text] =
    lock.warnings.length > 0
      ? ['bad', 'unsafe']
      : lock.sick.length > 0
        ? ['weak', `${lock.sick.length} unhealthy`]
        : lock.pauses.length > 0
          ? ['weak', PAUSES[lock.pauses.at(-1).kind]]
          : lock.blocks
            ? ['weak', 'long wait']
            : holders.length === 0
              ? ['', 'free']
              : holders.every((holder) => holder.idle)
                ? ['', 'idle']
                : ['holds', lock.kind === 'ELECTION' ? 'elected' : 'held'];
  return html`<${Badge} tone=${tone}>${text}<//>`;
}

const Owner = ({ request: { owner, mode, library } }) =>
  html`<${ClientLink} id=${owner.session} name=${owner.name} />${
    (mode || library !== 'Quorate') &&
    html`<span class="note"> ${[modeOf(mode), library !== 'Quorate' && library].filter(Boolean).join(', ')}</span>`
  }`;

const Owners = ({ requests, total }) =>
  html`${requests
    .slice(0, NAMED_MAX)
    .map((request, index) => html`${index > 0 && ', '}<${Owner} request=${request} />`)}${
    total > Math.min(requests.length, NAMED_MAX) &&
    (requests.length > 0
      ? ` and ${number(total - Math.min(requests.length, NAMED_MAX))} more`
      : `${count(total, 'call')} in the holder’s process`)
  }`;

/** If the journal does not reach back to the grant, the time of the request is an upper limit. */
function timeOf({ holds, heldSinceMillis, requestedMillis }) {
  if (!requestedMillis) return 'unknown';
  if (!holds) return since(requestedMillis);
  return heldSinceMillis ? since(heldSinceMillis) : `at most ${since(requestedMillis)}`;
}

export function Lock({ parameters, view }) {
  const kind = view === 'leader' ? 'ELECTION' : 'LOCK';
  const minutes = kind === 'LOCK' ? 5 : 60;
  const period = html`<${Filters} view=${view} parameters=${parameters} kept=${{ path: parameters.path }}
    fields=${[periodField(minutes)]} />`;
  return html`<${RecipeDetail} kind=${kind} parameters=${{ minutes, ...parameters }} tools=${period}
    badge=${({ locks: [lock] }) => lock && html`<${Badge}>${KINDS[lock.kind]}<//><${State} lock=${lock} />`}>
    ${({ locks: [lock], timeline }) => html`
      ${lock ? html`<${Present} lock=${lock} />` : html`<${Notice}>No client holds this path or waits for it now.<//>`}
      ${
        timeline.rows.length > 0 &&
        html`<${Section} title=${kind === 'LOCK' ? 'Who held it' : 'Who led when'}>
        <${Timeline} chart=${timeline} locks=${lock ? [lock] : []} />
      <//>`
      }
      ${lock?.requests.length > 0 && html`<${Requests} lock=${lock} />`}`}
  <//>`;
}

function Present({ lock }) {
  const [holder] = holdersOf(lock);
  const leads = lock.kind === 'ELECTION';
  const address = useApi(holder?.owner.session ? 'session' : null, { id: holder?.owner.session }, 0).data?.session
    .connection?.address;
  const [waiter] = waitersOf(lock);
  return html`
    ${lock.warnings.slice(0, NAMED_MAX).map((warning) => html`<${Notice} tone="bad">${warning}<//>`)}
    ${lock.sick.slice(0, NAMED_MAX).map(
      ({ id, session, reason, sinceMillis }) => html`<${Notice} tone="weak">
      <${ClientLink} id=${session} name=${id} /> has been unhealthy for ${since(sinceMillis)}: ${reason}
    <//>`,
    )}
    ${lock.pauses.slice(0, NAMED_MAX).map(
      ({ reason, untilMillis }) => html`<${Notice} tone="weak">
        Requests wait for ${reason}, ${untilMillis ? `until ${clock(untilMillis)}` : 'which has not begun yet'}.${' '}
        <${EditButton} edit=${{ title: 'End the wait', action: 'BREAK', path: lock.path }}>End the wait<//>
      <//>`,
    )}
    <${Tiles} tiles=${[
      {
        label: leads ? 'Leader' : 'Holder',
        value: holder ? html`<${ClientLink} id=${holder.owner.session} name=${holder.owner.name} />` : 'nobody',
        note: lock.holders > 1 ? `and ${number(lock.holders - 1)} more` : address && `at ${address}`,
      },
      {
        label: leads ? 'Has led for' : 'Held for',
        value: holder ? timeOf(holder) : '–',
        note: holder?.heldSinceMillis > 0 && `since ${clock(holder.heldSinceMillis)}`,
      },
      { label: 'Fencing token', value: html`<span class="token">${holder?.owner.token || '–'}</span>` },
      {
        label: leads ? 'Next in line' : 'Waiters',
        value: number(lock.waiters),
        note: waiter && `the first for ${timeOf(waiter)}`,
        tone: lock.blocks ? 'weak' : '',
      },
    ]} />`;
}

function roleOf({ idle, holds, candidate }) {
  if (idle) return 'idle';
  return candidate ? (holds ? 'leads' : 'candidate') : holds ? 'holds' : 'waits';
}

const Requests = ({ lock }) => html`<${Section} title="Requests, in order">
  <${Table} rows=${lock.requests} id=${(request) => request.owner.token} columns=${[
    ['Client', (request, index) => html`<span class="place note">${index + 1}</span><${Owner} request=${request} />`],
    [
      'State',
      (request) => html`<${Badge} tone=${request.holds && !request.idle ? 'holds' : ''}>${roleOf(request)}<//>`,
    ],
    ['For', timeOf],
    lock.requests.some((request) => request.waiting > 0) && ['Further calls', (request) => number(request.waiting)],
    ['Fencing token', (request) => request.owner.token, 'data extra'],
    ['Session', (request) => request.owner.session, 'data extra'],
    useShared().editing && ['Take away', (request) => html`<${Actions} lock=${lock} request=${request} />`, 'wide'],
  ].filter(Boolean)} />
  <${EditHint}>${lock.kind === 'ELECTION' ? 'recall the leader' : 'recall or break this lock'}<//>
<//>`;

function Actions({ lock: { path }, request: { owner, holds } }) {
  if (!holds || !owner.token) return null;
  return html`
    <${EditButton} edit=${{ title: 'Recall', action: 'RECALL', path, owner }}>Recall<//>${' '}
    <${EditButton} edit=${{ title: 'Break', action: 'BREAK', path, owner }}>Break<//>`;
}
