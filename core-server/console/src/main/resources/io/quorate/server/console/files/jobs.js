// Scheduled jobs and partitioners.
import { call, now, reload, toBase64, useApi, useShared } from './api.js';
import {
  Ago,
  Badge,
  EditHint,
  Empty,
  Note,
  Notice,
  Section,
  Table,
  Tiles,
  announce,
  clock,
  duration,
  html,
  number,
} from './parts.js';
import { Missing, RecipeDetail, RecipeList, pathColumn, pathOf } from './recipes.js';

const TONES = { SUCCEEDED: 'good', FAILED: 'bad', LOST: 'weak', SKIPPED: 'weak' };
const NEVER = Date.UTC(9999, 0);

const time = (millis) => (millis > NEVER ? 'never' : clock(millis));
const took = (millis) => (millis < 10_000 ? `${number(millis)} ms` : duration(millis));

function resultOf({ ending, error, startMillis }) {
  if (ending === 'SKIPPED') return `skipped until ${time(startMillis)}`;
  return ending.toLowerCase() + (error && ` (${error})`);
}

const hasFailed = ({ periods, failedManualMillis }) => periods.failed.ranges.length > 0 || failedManualMillis > 0;

function stateOf(job) {
  const { problem, isDamaged, overdueMillis, isPaused, isOff, isRequested, runningSinceMillis, state, ledger } = job;
  if (isDamaged) return html`<${Badge} tone="bad">damaged<//>`;
  if (problem) return html`<${Badge} tone="weak">needs a newer build<//>`;
  if (overdueMillis < now()) return html`<${Badge} tone="bad">overdue<//>`;
  if (runningSinceMillis) return html`<${Badge} tone="holds">running<//>`;
  if (hasFailed(ledger)) return html`<${Badge} tone="bad">has failed<//>`;
  if (isOff) return html`<${Badge} tone="weak">off<//>`;
  if (isPaused) return html`<${Badge} tone="weak">paused<//>`;
  if (state.open) return html`<${Badge} tone="weak">to be repeated<//>`;
  return html`<${Badge}>${isRequested || ledger.requests.length ? 'run requested' : 'idle'}<//>`;
}

/** One bar for each attempt, the newest at the right. Its height shows the duration. */
function Strip({ history }) {
  const longest = Math.max(1, ...history.map((run) => run.durationMillis));
  const label = history.length ? `Last runs: ${history.map(resultOf).join(', ')}` : 'No run yet';
  return html`<svg class="strip" viewBox="0 0 160 24" role="img" aria-label=${label}>
    ${history.map((run, index) => {
      const height = 6 + (18 * run.durationMillis) / longest;
      return html`<rect class=${TONES[run.ending]} x=${8 * index} y=${24 - height} width="6" height=${height} rx="1">
        <title>${time(run.plannedMillis)}: ${resultOf(run)}, ${took(run.durationMillis)}</title>
      </rect>`;
    })}
  </svg>`;
}

function lastRunOf({ problem, state: { history } }) {
  if (problem) return 'unknown';
  const run = history.at(-1);
  return run ? html`<${Badge} tone=${TONES[run.ending]}>${resultOf(run)}<//> ${time(run.plannedMillis)}` : 'none yet';
}

const nextOf = ({ isOff, state }) => (isOff ? 'none' : time(state.dueMillis));

export const JobTable = ({
  jobs,
  empty,
}) => html`<${Table} rows=${jobs} id=${pathOf} pageSizes=${[20, 5]} empty=${empty}
  columns=${[
    pathColumn('Job', 'JOB'),
    ['State', stateOf],
    ['Last run', lastRunOf, 'wide'],
    ['History', (job) => html`<${Strip} history=${job.state.history} />`, 'extra'],
    ['Next period', (job) => (job.problem ? 'unknown' : nextOf(job)), 'short extra'],
    ['Processes', (job) => job.runners, 'number extra'],
  ]} />`;

const NO_JOB = html`<${Empty} icon="jobs" title="There is no job."
  code=${'quorate.job("/jobs/report", Duration.ofMinutes(5), executor, run -> report()).start();'}>
  A job appears when a process starts it:
<//>`;

export const Jobs = ({ parameters }) => html`<${RecipeList} kind="JOB" parameters=${parameters}>
  ${({ jobs }, noMatch) => html`<${Section}><${JobTable} jobs=${jobs} empty=${noMatch || NO_JOB} /><//>`}
<//>`;

export const Job = ({ parameters }) => html`<${RecipeDetail} kind="JOB" parameters=${parameters}
  badge=${({ jobs: [job] }) => job && stateOf(job)}>
  ${({ jobs: [job] }) => (job ? html`<${Runs} job=${job} />` : html`<${Missing} kind="JOB" noun="job" />`)}
<//>`;

/** A button that gives an order for some planned times. */
function Order({ path, action, range: { firstMillis, lastMillis }, children }) {
  async function order() {
    const { data, problem } = await call('order', { action, path, firstMillis, lastMillis });
    announce(problem ?? data.message);
    reload();
  }
  return useShared().editing && html`<button onClick=${order}>${children}</button>`;
}

const at = (millis) => ({ firstMillis: millis, lastMillis: millis });
const timesOf = ({ firstMillis, lastMillis }) =>
  time(firstMillis) + (lastMillis > firstMillis ? ` to ${time(lastMillis)}` : '');

function Unfinished({ job: { path, ledger } }) {
  const { failed, skipped, finished } = ledger.periods;
  const rows = [
    ...failed.ranges.toReversed().map((range) => ({ range, kind: 'failed' })),
    ...(ledger.failedManualMillis ? [{ range: at(ledger.failedManualMillis), kind: 'failed', isManual: true }] : []),
    ...skipped.ranges.toReversed().map((range) => ({ range, kind: 'skipped' })),
  ];
  const isUnknown = ({ range, isManual }) => !isManual && range.firstMillis <= finished.unknownUntilMillis;
  const isRequested = ({ range }) =>
    ledger.requests.some((it) => it.firstMillis <= range.lastMillis && it.lastMillis >= range.firstMillis);
  const actions = (row) => html`<div class="buttons">
    ${
      !row.isManual &&
      !isRequested(row) &&
      html`<${Order} path=${path} range=${row.range} action=${isUnknown(row) ? 'FORCE' : 'REPEAT'}>
        ${isUnknown(row) ? 'Repeat anyway' : 'Repeat'}
      <//>`
    }
    ${row.kind === 'failed' && html`<${Order} path=${path} range=${row.range} action="DISMISS">Dismiss<//>`}
  </div>`;
  const resultOfRow = (row) => html`<${Badge} tone=${row.kind === 'failed' ? 'bad' : 'weak'}>${row.kind}<//>
    ${isUnknown(row) && ' outcome unknown'}${isRequested(row) && ' run requested'}`;
  const { editing } = useShared();
  return (
    rows.length > 0 &&
    html`<${Section} title="Failed and skipped periods">
      <${Table} rows=${rows} id=${(row) => `${row.kind} ${row.range.firstMillis}`} pageSizes=${[5, 2]} columns=${[
        ['Planned', (row) => timesOf(row.range) + (row.isManual ? ' (manual)' : '')],
        ['Result', resultOfRow],
        editing && ['Repair', actions, 'short'],
      ].filter(Boolean)} />
      ${
        rows.some(isUnknown) &&
        html`<${Note}>A period with an unknown outcome may have done its work. Check that before you repeat it.<//>`
      }
      <${EditHint}>repeat or dismiss them<//>
    <//>`
  );
}

/** The latest failure is open. */
function Causes({ path }) {
  const { readable = [], hidden = 0 } = useApi('failures', { path }).data ?? {};
  return (
    readable.length + hidden > 0 &&
    html`<${Section} title="Causes of the last failures">
      ${readable.map(
        (cause, index) => html`<details key=${cause.plannedMillis} open=${index === 0}>
          <summary>${time(cause.plannedMillis)}, attempt ${cause.attempt} in ${cause.process}</summary>
          <pre tabindex="0">${cause.text}</pre>
        </details>`,
      )}
      ${hidden > 0 && html`<${Note}>Only the owners of the job and admins may read the causes.<//>`}
    <//>`
  );
}

function Controls({ job: { path, isPaused, isRequested, state, ledger } }) {
  async function write(title, method, name, text) {
    const { problem } = await call(`v1/znodes/${method}`, { path: `${path}/${name}`, valueBase64: toBase64(text) });
    announce(problem ?? `Done: ${title}, ${path}`);
    reload();
  }
  const [title, position] = isPaused ? ['Resume the job', ''] : ['Pause the job', 'paused'];
  return (
    useShared().editing &&
    html`<div class="buttons">
      ${
        (state.open || ledger.parked || ledger.requests.length > 0) &&
        html`<${Order} path=${path} range=${at(state.open?.plannedMillis ?? 0)} action="CANCEL">Cancel the run<//>`
      }
      <button disabled=${isRequested} onClick=${() => write('Run now', 'create', 'job-request', '')}>Run now</button>
      <button onClick=${() => write(title, 'set', 'job-switch', position)}>${title}</button>
    </div>`
  );
}

function Runs({ job }) {
  if (job.problem) return html`<${Notice} tone="bad">${job.problem}<//>`;
  const { open, history } = job.state;
  return html`<${Tiles} tiles=${[
    { label: 'Next period', value: nextOf(job), note: job.isPaused && 'paused', tone: 'weak' },
    {
      label: 'Present run',
      value: job.runningSinceMillis && open ? open.runner : 'none',
      note: job.runningSinceMillis > 0 && html`began <${Ago} millis=${job.runningSinceMillis} />`,
    },
    { label: 'Processes', value: number(job.runners) },
  ]} />
  <${Unfinished} job=${job} />
  <${Causes} path=${job.path} />
  <${Section} title="Last runs" tools=${html`<${Controls} job=${job} />`}>
    <${Strip} history=${history} />
    <${Table} rows=${history.toReversed()} id=${(run) => `${run.plannedMillis} ${run.attempt} ${run.startMillis}`}
      empty="The job has not run yet." columns=${[
        ['Planned', (run) => time(run.plannedMillis) + (run.isManual ? ' (manual)' : '')],
        ['Result', (run) => html`<${Badge} tone=${TONES[run.ending]}>${resultOf(run)}<//>`],
        ['Attempt', (run) => run.attempt || '', 'number'],
        ['Duration', (run) => TONES[run.ending] !== 'weak' && took(run.durationMillis), 'number'],
        ['Process', (run) => run.runner, 'extra'],
      ]} />
    <${EditHint}>run, cancel, pause or resume the job<//>
  <//>`;
}

export const Partitioners = ({ parameters }) => html`<${RecipeList} kind="PARTITIONER" parameters=${parameters}>
  ${({ partitioners }, noMatch) => html`<${Section}>
    <${Table} rows=${partitioners} id=${pathOf} pageSizes=${[20, 8]}
      empty=${
        noMatch ||
        html`<${Empty} icon="partitions" title="There is no partitioner."
          code=${'quorate.partitioner("/shards", "node-1").start().setItems(List.of("s0", "s1"));'}>
        A partitioner appears with its items:
      <//>`
      }
      columns=${[
        pathColumn('Partitioner', 'PARTITIONER'),
        ['Items', (it) => number(it.items), 'number'],
        ['Without an owner', (it) => (it.free ? html`<${Badge} tone="weak">${number(it.free)}<//>` : 0), 'number'],
        ['Members', (it) => number(it.members), 'number'],
      ]} />
  <//>`}
<//>`;

export const Partitioner = ({ parameters }) => html`<${RecipeDetail} kind="PARTITIONER" parameters=${parameters}>
  ${({ partitioners: [it] }) =>
    it
      ? html`<${Section} title="Owners">
        ${it.problem && html`<${Notice} tone="bad">${it.problem}<//>`}
        <${Table} rows=${Object.entries(it.owners)} id=${([item]) => item} empty="There is no item." columns=${[
          ['Item', ([item]) => item],
          ['Owner', ([, owner]) => owner || html`<${Badge} tone="weak">none<//>`],
        ]} />
      <//>`
      : html`<${Missing} kind="PARTITIONER" noun="partitioner" />`}
<//>`;
