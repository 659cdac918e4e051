// Which process runs which release, and the rollouts that change it.
import { call, reload, useApi, useShared } from './api.js';
import { Differences, ValueLinks, drafts, sentDrafts, setDraft } from './drafts.js';
import {
  ApplicationLink,
  Badge,
  ClientLink,
  EditHint,
  Filters,
  Gaps,
  Heading,
  Loaded,
  Note,
  Notice,
  Section,
  Table,
  Tiles,
  announce,
  html,
  number,
  to,
  toRecipe,
} from './parts.js';

const { useEffect, useState } = preactHooks;

const LIVE_MILLIS = 500;
const LARGE_MARKS_MAX = 100;

/** The writer publishes only so many paths and marks. */
const PATHS_MAX = 10;
const MARKS_MAX = 1500;

/** The states of a process, the worst first. Each has its own sign, so nobody must tell colors apart. */
const STATES = {
  rejected: { sign: '✕', tone: 'bad', text: 'Rejected' },
  unhealthy: { sign: '!', tone: 'bad', text: 'Unhealthy' },
  lost: { sign: '†', tone: 'bad', text: 'Lost' },
  'needs-restart': { sign: '↻', tone: 'bad', text: 'Needs a restart' },
  'other-ensemble': { sign: '≠', tone: 'bad', text: 'Keeps values of another ensemble' },
  unproven: { sign: '~', tone: 'weak', text: 'Unproven' },
  unchecked: { sign: '?', tone: 'weak', text: 'No answer' },
  pending: { sign: '…', tone: '', text: 'Applying' },
  chosen: { sign: '◆', tone: 'changed', text: 'Chosen to try it' },
  applied: { sign: '✓', tone: 'good', text: 'Applied' },
  accepted: { sign: '○', tone: '', text: 'Accepted, not in use' },
  stopped: { sign: '□', tone: '', text: 'Stopped' },
  ignored: { sign: '∅', tone: '', text: 'Does not count' },
  unaffected: { sign: '–', tone: '', text: 'Not affected' },
};
const COUNTED = ['applied', 'pending', 'unproven', 'needs-restart', 'rejected'];
const ORDER = Object.keys(STATES);

const TONES = {
  waiting: 'weak',
  released: 'good',
  unproven: 'weak',
  refused: 'bad',
  'rolled-back': 'bad',
  failed: 'bad',
  unknown: 'weak',
};
const WORDS = { waiting: 'waits for approval', checked: 'dry run', untried: 'released without stages' };

/** Only a release with evidence for each key is green. */
function resultOf({ phase, outcome, stages, withoutEvidence }) {
  if (outcome !== 'released') return outcome === 'running' ? phase : outcome;
  if (withoutEvidence.length > 0) return 'unproven';
  return stages.length > 0 ? outcome : 'untried';
}

export const State = ({ state }) => html`<${Badge} tone=${STATES[state].tone}>${STATES[state].text}<//>`;

function Progress({ rollout }) {
  const name = resultOf(rollout);
  return html`<${Badge} tone=${TONES[name]}>${WORDS[name] ?? name.replace('-', ' ')}<//>`;
}

const titleOf = ({ id, message }) => message || `Rollout ${id}`;

const RolloutLink = ({ root, rollout }) =>
  html`<a href=${to('rollout', { root, id: rollout.id })}>${titleOf(rollout)}</a>`;

export const ReleaseLink = ({ path, release }) =>
  release ? html`<a href=${to('release', { root: path, number: release })}>Release ${release}</a>` : 'No release';

const PROCESS_COLUMNS = [
  ['Process', (row) => html`<${ClientLink} id=${row.sessionId} name=${row.name} />`, 'name'],
  ['Application', (row) => row.application && html`<${ApplicationLink} name=${row.application} />`, 'name'],
  ['Identity', (row) => row.identity, 'extra'],
  ['State', (row) => html`<${State} state=${row.state} />`, 'short'],
];

// ---- who runs what

export function ProcessTable({ root, parameters }) {
  const result = useApi('processes', { root, q: parameters.q });
  const detail = ({ reason, unprovenKeys, rollout }) => html`${reason || unprovenKeys.join(', ')}${' '}
    ${rollout && html`<a href=${to('rollout', { root, id: rollout })}>Tries a new value</a>`}`;
  return html`<${Loaded} result=${result}>${({ counts, readers, gaps }) => html`<${Gaps} gaps=${gaps} />
    <${Tiles} tiles=${COUNTED.map((state) => ({ label: STATES[state].text, value: number(counts[state] ?? 0) }))} />
    <${Section} title="Who runs what" tools=${html`<${Filters} view="processes" parameters=${parameters}
      kept=${{ root }} fields=${[['q', 'Name or label']]} />`}>
      <${Table} rows=${readers} empty="No such process is running." columns=${[
        ...PROCESS_COLUMNS,
        ['Release', (row) => html`<${ReleaseLink} ...${row} />`, 'short'],
        ['Reads', (row) => html`<span class="path">${row.path}</span>`, 'wide'],
        [
          'Labels',
          (row) =>
            Object.entries(row.labels)
              .map((pair) => pair.join('='))
              .join(', '),
          'extra',
        ],
        ['Reason or keys', detail, 'wide'],
      ]} />
    <//>
    <${Note}>The list lacks ZooKeeper clients, and processes that report at a path that you may not read.<//>`}<//>`;
}

export const ProcessCounts = ({ root }) => html`<${Section} title="Processes"
  tools=${html`<a class="quiet" href=${to('processes', { root })}>Who runs what</a>`}>
  <${Loaded} result=${useApi('processes', { root })}>${({ counts, readers: [worst] }) => html`
    ${ORDER.map((state) => counts[state] && html`<p><${State} state=${state} /> ${number(counts[state])}</p>`)}
    <p class="note clamped">${worst ? worst.reason || worst.unprovenKeys.join(', ') : 'No process reports.'}</p>`}<//>
<//>`;

// ---- lists of rollouts

/** The running rollouts of a folder or a value, and its policy. */
export function RolloutBars({ root }) {
  const { data } = useApi('rollouts', { root });
  return html`${data?.running.map(
    (it) => html`<div key=${it.id} class="drafts">
    <p class="clamped"><strong>A rollout is running:</strong> <${RolloutLink} root=${root} rollout=${it} /></p>
    ${it.stage > 0 && `Stage ${it.stage}`}<${Progress} rollout=${it} />
  </div>`,
  )}
  ${data?.problems.map((problem) => html`<${Notice} tone="bad">${problem}<//>`)}
  ${data?.policies[root] && html`<${Notice}>A policy requires the stages ${data.policies[root]}.<//>`}`;
}

export const Policies = ({ root }) => html`<${Section} title="Policies">
  <${Loaded} result=${useApi('rollouts', { root })}>${({ policies, problems }) => html`
    ${problems.map((problem) => html`<${Notice} tone="bad">${problem}<//>`)}
    <${Table} rows=${Object.entries(policies)}
      empty=${problems.length ? 'No other policy.' : 'None. Set one with “quorate config policy”.'} columns=${[
        ['Path', ([path]) => path, 'data'],
        ['Stages', ([, stages]) => stages, 'wide'],
      ]} />`}<//>
<//>`;

// ---- one rollout

export function Rollout({ parameters: { root = '/config', id } }) {
  const [ended, setEnded] = useState();
  const result = useApi('rollout', { root, id }, ended === id ? 0 : LIVE_MILLIS);
  const status = result.data;
  const isGone = result.code === 'not-found';
  useEffect(() => setEnded(status?.phase === 'ended' && id), [status]);
  const title = titleOf(status ?? { id });
  const parent = [to('rollouts', { root }), `Rollouts of ${root}`];
  if (isGone) {
    return html`<${Heading} title=${title} parent=${parent}>
        <${Actions} root=${root} status=${{ id, phase: 'ended' }} />
      <//>
      <${Notice}>
        This rollout is not running. The <a href=${to('releases', { root })}>releases</a> show whether it was stored.
      <//>`;
  }
  return html`<${Heading} title=${title} parent=${parent}
      badge=${status && html`<${Progress} rollout=${status} />`}>
      ${status && html`<${Actions} root=${root} status=${status} />`}
    <//>
    <${Loaded} result=${result}>${({ paths, lines, processes, outcome, release }) => html`<section>
        <${Steps} status=${status} />
        <div role="log">${lines.map((line) => html`<p>${line}</p>`)}</div>
        <p class="note clamped">
          Changes <${ValueLinks} root="" keys=${paths} />${paths.length === PATHS_MAX && ', and perhaps more'}
        </p>
      </section>
      <${Marks} processes=${processes} />
      ${outcome === 'running' && !release && html`<${Proposed} root=${root} id=${id} />`}`}<//>`;
}

function Actions({ root, status: { id, stage, phase, outcome, release } }) {
  const { editing } = useShared();
  const sent = outcome === 'released' ? [] : sentDrafts(id);
  async function decide(method, done) {
    announce(
      (await call(`v1/config/rollouts/${method}`, { path: root, rollout: id, ...(method === 'approve' && { stage }) }))
        .problem ?? done,
    );
    reload();
  }
  function editAgain() {
    for (const [path, draft] of sent) setDraft(path, drafts()[path] ?? draft);
    location.hash = toRecipe('CONFIG', sent[0][0]);
  }
  if (phase === 'ended') {
    return html`${release > 0 && html`<a href=${to('release', { root, number: release })}>Release ${release}</a>`}
      ${sent.length > 0 && html`<button onClick=${editAgain}>Edit again</button>`}`;
  }
  if (!editing) return html`<${EditHint}>approve or abort it<//>`;
  // Abort comes last, so that it stays in its place when the other button appears.
  return html`${
    phase === 'waiting' &&
    html`<button class="primary" onClick=${() => decide('approve', `Approved stage ${stage}`)}>
      Approve stage ${stage}
    </button>`
  }
    <button onClick=${() => decide('abort', 'Aborted')}>Abort</button>`;
}

function Steps({ status: { stages, stage, outcome, withoutEvidence } }) {
  const released = withoutEvidence.length > 0 ? STATES.unproven : STATES.applied;
  const present = { running: STATES.chosen, released, unknown: STATES.unchecked }[outcome] ?? STATES.rejected;
  const step = (text, index) => {
    const { sign, tone } = index === stage ? present : { sign: index < stage ? '✓' : '○' };
    return html`<li class=${tone} aria-current=${index === stage ? 'step' : undefined}>${sign} ${text}</li>`;
  };
  const unit = (it) => (it === '1' ? ' process' : it > 1 ? ' processes' : '');
  const texts = stages.map((it, index) => `Stage ${index + 1}: ${it}${unit(it)}`);
  return stages.length > 0 && html`<ul class="steps">${['Ask', ...texts].map(step)}</ul>`;
}

const Mark = ({ state, title }) =>
  html`<span class=${`mark ${STATES[state].tone}`} title=${title}>${STATES[state].sign}</span>`;

/** A mark keeps its place while its state changes. The table has the same facts as text, the worst first. */
function Marks({ processes }) {
  const [filter, setFilter] = useState('');
  const textOf = (it) => `${it.application} ${it.name}: ${STATES[it.state].text}`;
  const sorted = [...processes].sort(
    (a, b) => a.application.localeCompare(b.application) || a.name.localeCompare(b.name),
  );
  const groups = ORDER.map((state) => sorted.filter((it) => it.state === state)).filter((all) => all.length > 0);
  const rows = groups.flat().filter((it) => textOf(it).toLowerCase().includes(filter.toLowerCase()));
  return (
    processes.length > 0 &&
    html`<${Section} title="Processes" tools=${html`<input aria-label="Filter by name or state"
      placeholder="Filter by name or state" onInput=${(event) => setFilter(event.target.value)} />`}>
      <div class=${processes.length > LARGE_MARKS_MAX ? 'marks' : 'marks large'} aria-hidden="true">
        ${sorted.map((it) => html`<${Mark} key=${it.sessionId} state=${it.state} title=${textOf(it)} />`)}
      </div>
      <p class="legend">${groups.map(
        (all) => html`<span>
        <${Mark} state=${all[0].state} /> ${STATES[all[0].state].text}: <strong>${number(all.length)}</strong>
      </span>`,
      )}${processes.length === MARKS_MAX && 'There may be more processes.'}</p>
      <${Table} rows=${rows} id=${(row) => row.sessionId} pageSizes=${[6, 4]}
        columns=${[...PROCESS_COLUMNS, ['Reason', (row) => row.reason, 'wide']]} />
    <//>`
  );
}

const Proposed = ({ root, id }) => html`<${Section} title="Difference">
  <${Loaded} result=${useApi('proposed', { root, id })}>
    ${(changes) => html`<${Differences} root="" changes=${changes} />`}
  <//>
<//>`;
