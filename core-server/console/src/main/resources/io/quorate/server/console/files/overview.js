// A few numbers, everything that needs attention, the servers and their load.
import { now, shared } from './api.js';
import { isOld } from './connection.js';
import {
  Ago,
  Badge,
  Heading,
  Icon,
  Loaded,
  Note,
  RECIPES,
  Section,
  Table,
  Tiles,
  bytes,
  count,
  duration,
  html,
  number,
  since,
  to,
  toRecipe,
  useIsPhone,
  usePages,
} from './parts.js';

const { useEffect, useRef, useState } = preactHooks;

const CHART_HEIGHT = 120;
const CHART_SECONDS = 300;
const CHART_SECONDS_MIN = 60;
const SAMPLE_SECONDS = 2;

/** Colors have other meanings, so the lines of the servers differ in their dashes. */
const DASHES = [[], [6, 3], [2, 3], [10, 3, 2, 3], [12, 6], [2, 7], [6, 3, 2, 3, 2, 3]];

const dashOf = (index) => DASHES[index % DASHES.length];

const CHARTS = {
  writes: 'Writes per second',
  reads: 'Reads per second',
  syncMillis: 'Disk sync, mean in ms',
  writeMillis: 'Write latency, mean in ms',
  readMillis: 'Read latency, mean in ms',
  pauseMillis: 'Pauses of the process in ms',
};

export function Overview({ overview, summary }) {
  const old = isOld(shared, overview);
  const { data } = overview;
  return html`<${Heading} title="Overview">
    ${data && html`<p class="note">${old && data.leader >= 0 && 'Last known: '}${sentence(data)}</p>`}
  <//>
    <${Loaded} result=${{ data }}>${() => html`
      <${Numbers} overview=${data} summary=${summary} old=${old} />
      <${Attention} warnings=${data.warnings} summary=${summary} old=${old} />
      <${Section} title="Servers"><${Servers} servers=${data.servers} /><//>
      <${Load} servers=${data.servers} />`}<//>`;
}

function sentence({ summary, leader, electionMillis }) {
  const leads = electionMillis ? `has led for ${since(electionMillis)}` : 'leads';
  return leader >= 0 ? `${summary} Server ${leader} ${leads}.` : summary;
}

function Numbers({ overview: { servers, sessions, znodes, warnings, leader }, summary, old }) {
  const serving = servers.filter(({ report }) => report?.status.serving).length;
  const reports = servers.map((server) => server.report).filter(Boolean);
  const writes = reports.reduce((sum, report) => sum + (report.vitals?.samples.at(-1)?.writes ?? 0), 0);
  const memory = Math.max(0, ...reports.map(memoryShare));
  const tone = warnings.some((each) => each.severe) ? 'bad' : warnings.length > 0 ? 'weak' : 'good';
  const ofRecipes = (kind) => {
    const tally = summary.data?.tallies[kind];
    const tile = {
      label: RECIPES[kind].title,
      href: to(RECIPES[kind].list),
      value: tally ? number(tally.recipes) : '–',
    };
    if (tally?.findings > 0) return { ...tile, tone: 'weak', note: count(tally.findings, 'warning') };
    if (old) return { ...tile, note: 'last known' };
    return {
      ...tile,
      note: !tally || summary.problem ? 'not checked' : summary.data.gaps.length > 0 ? 'partly checked' : 'no warnings',
    };
  };
  return html`<${Tiles} tiles=${[
    // The servers that this one cannot reach may have a quorum of their own.
    old && (leader >= 0 || reports.length < servers.length)
      ? {
          label: 'Servers in service',
          value: 'unknown',
          note:
            leader >= 0
              ? `last known: ${serving} of ${servers.length}`
              : `${reports.length} of ${servers.length} reached`,
        }
      : {
          label: 'Servers in service',
          value: `${serving} of ${servers.length}`,
          tone,
          note: tone === 'good' ? 'healthy' : count(warnings.length, 'warning'),
        },
    { label: 'Clients', value: number(sessions), note: `${number(writes)} writes/s`, href: to('clients') },
    ...['LOCK', 'SERVICE'].map(ofRecipes),
    { label: 'Memory', value: percent(memory), note: count(znodes, 'znode'), href: to('tree') },
  ]} />`;
}

const memoryShare = (report) => (report.memoryBudgetBytes > 0 ? report.stateBytes / report.memoryBudgetBytes : 0);
const percent = (share) => (share < 0.01 ? '< 1%' : `${Math.floor(100 * share)}%`);

function showServers() {
  const table = document.querySelector('.servers');
  table.scrollIntoView({ block: 'center' });
  table.focus({ preventScroll: true });
}

function Attention({ warnings, summary: { data, problem }, old }) {
  const all = [
    ...warnings.map(({ server, severe, text, next }) => ({
      key: server + next,
      severe,
      text,
      next,
      link: html`<button class="quiet" onClick=${showServers}>Servers</button>`,
    })),
    ...(data?.findings ?? []).map(({ kind, path, severe, text, next, sinceMillis, view }) => ({
      key: kind + path + next,
      severe,
      text: html`<a class="path" href=${view ? to(view, { root: path }) : toRecipe(kind, path)}>
        ${path}</a> ${text}${sinceMillis > 0 && ` for ${since(sinceMillis)}`}.`,
      next,
      link: html`<a class="quiet" href=${to(RECIPES[kind].list)}>${RECIPES[kind].title}</a>`,
    })),
  ].sort((one, other) => other.severe - one.severe);
  const [shown, pager] = usePages(all, [8, 4]);
  const gaps = problem ? [`Locks, services and configuration were not checked. ${problem}`] : (data?.gaps ?? []);
  const row = (tone, text, next, link, key) => html`<li key=${key} class=${tone}>
    <${Icon} name=${tone} /><div><p><strong>${text}</strong></p> <p class="note">${next}</p></div>${link}
  </li>`;
  return html`<${Section} title=${html`Needs attention ${all.length > 0 && html`<${Badge}>${all.length}<//>`}`}>
    <ul class="findings">
      ${shown.map(({ severe, text, next, link, key }) => row(severe ? 'bad' : 'weak', text, next, link, key))}
      ${
        old
          ? row('unknown', 'The present state is unknown.', 'This page shows old data.')
          : gaps.length > 0
            ? row('unknown', 'This check is incomplete.', gaps.join(' '))
            : data &&
              all.length === 0 &&
              row('good', 'Nothing needs attention.', 'The servers, locks, services and configurations were checked.')
      }
    </ul>
    ${!data && !problem && html`<p class="note loading">Loading…</p>`}
    ${pager}
  <//>`;
}

function Servers({ servers }) {
  const reported =
    (show) =>
    ({ report, id }) =>
      report ? show(report, id) : '';
  const tone = ({ report }) => (!report?.status.serving ? 'bad' : report.status.role === 'leader' ? 'holds' : '');
  const election = servers
    .map((server) => server.report)
    .filter((report) => report?.election)
    .sort((one, other) => other.electionMillis - one.electionMillis || other.election.length - one.election.length)[0];
  return html`<div class="servers" tabindex="-1">
    <${Table} rows=${servers} id=${(server) => server.id} pageSizes=${[20, 3]} columns=${[
      [
        'Server',
        ({ id, address }) => html`<strong class="place">${id}</strong> <span class="note">${address}</span>`,
        'short',
      ],
      ['Role', (server) => html`<${Badge} tone=${tone(server)}>${server.role}<//>`],
      ['Lag', lag],
      [
        'Memory',
        reported(
          (report) =>
            report.memoryBudgetBytes > 0 && `${bytes(report.stateBytes)} of ${bytes(report.memoryBudgetBytes)}`,
        ),
        'number',
      ],
      ['Disk free', reported((report) => (report.usableBytes < 0 ? 'unknown' : bytes(report.usableBytes))), 'number'],
      [
        'Connections',
        reported(({ status }, id) => html`<a href=${to('clients', { server: id })}>${number(status.connections)}</a>`),
        'number',
      ],
      ['Watches', reported(({ status }) => number(status.watches)), 'number extra'],
      ['Up for', reported(({ status }) => duration(status.uptimeMillis)), 'number'],
      ['Release', reported((report) => report.release), 'extra'],
    ]} /></div>
    ${
      election &&
      html`<${Note}>The last election, <${Ago} millis=${election.electionMillis} />: ${election.election}.<//>`
    }`;
}

function lag({ behind, lagMillis, lags, report }) {
  if (behind < 0 || (!report && !lags)) return 'unknown';
  return !lags ? 'none' : html`<${Badge} tone="bad">${count(behind, 'write')}, for ${duration(lagMillis)}<//>`;
}

/** A phone shows one chart at a time. */
function Load({ servers }) {
  const isPhone = useIsPhone();
  const [chosen, setChosen] = useState('writes');
  const choice = html`<select aria-label="Chart" value=${chosen} onChange=${(event) => setChosen(event.target.value)}>
    ${Object.entries(CHARTS).map(([field, title]) => html`<option value=${field}>${title}</option>`)}
  </select>`;
  return html`<${Section} title="Load" tools=${isPhone && choice}>
    <div class="charts">
      ${(isPhone ? [chosen] : Object.keys(CHARTS)).map(
        (field) => html`<${Chart} key=${field} field=${field} servers=${servers} />`,
      )}
    </div>
  <//>`;
}

/** One line for each server. */
function Chart({ field, servers }) {
  const box = useRef();
  const plot = useRef();
  const lastSamples = useRef({}); // by server, so that a silent server keeps its line
  const ids = servers.map((server) => server.id);
  const css = (name) => () => getComputedStyle(document.body).getPropertyValue(name);
  const format = (value) => (value == null ? '–' : value < 10 ? value.toFixed(1) : number(value));

  useEffect(() => {
    const axis = {
      stroke: css('--muted'),
      grid: { stroke: css('--line'), width: 1 },
      ticks: { show: false },
      font: `11px ${css('--sans')()}`,
    };
    const size = () => ({ width: box.current?.clientWidth ?? 0, height: CHART_HEIGHT });
    plot.current = new uPlot(
      {
        ...size(),
        cursor: { drag: { x: false }, y: false },
        scales: { y: { range: (_chart, _min, max) => [0, Math.max(1, (max ?? 0) * 1.1)] } },
        axes: [
          { ...axis, size: 24, space: 70, values: '{HH}:{mm}', incrs: [60, 120, 300] },
          { ...axis, size: 44 },
        ],
        legend: { show: false },
        series: [
          {},
          ...ids.map((_id, index) => ({
            stroke: css('--plot'),
            fill: css('--plot-area'),
            dash: dashOf(index).map((length) => length * devicePixelRatio),
            width: 1.25,
            points: { show: false },
          })),
        ],
      },
      [[], ...ids.map(() => [])],
      box.current,
    );
    const observer = new ResizeObserver(() => plot.current.setSize(size()));
    observer.observe(box.current);
    return () => {
      observer.disconnect();
      plot.current.destroy();
    };
  }, [ids.join()]);

  useEffect(() => {
    const end = Math.floor(now() / 1000 / SAMPLE_SECONDS) * SAMPLE_SECONDS;
    const upSeconds = Math.max(...servers.map(({ report }) => (report?.status.uptimeMillis ?? 0) / 1000));
    const length = Math.ceil(Math.min(CHART_SECONDS, Math.max(CHART_SECONDS_MIN, upSeconds)) / SAMPLE_SECONDS);
    const times = Array.from({ length }, (_, i) => end - (length - 1 - i) * SAMPLE_SECONDS);
    // A sample is the mean of the interval before it.
    const lineOf = (samples) =>
      times.map((time) => {
        const sample = samples.find((each) => each.timeMillis >= time * 1000);
        return sample && sample.timeMillis - time * 1000 < SAMPLE_SECONDS * 1000 + sample.pauseMillis
          ? sample[field]
          : null;
      });
    servers
      .filter(({ report }) => report)
      .forEach(({ id, report }) => {
        lastSamples.current[id] = report.vitals?.samples;
      });
    plot.current.setData([times, ...ids.map((id) => lineOf(lastSamples.current[id] ?? []))]);
  }, [servers]);

  return html`<figure>
    <figcaption>${CHARTS[field]}</figcaption>
    <div ref=${box} class="plot" aria-hidden="true" />
    <p class="legend">
      ${servers.map(
        ({ id, report }, index) => html`<span>
        <svg class="line" viewBox="0 0 18 2" aria-hidden="true">
          <path d="M0 1h18" stroke-dasharray=${dashOf(index).join(' ')} />
        </svg>
        <span class="hidden">Server </span>${id}: <strong>${format(report?.vitals?.samples.at(-1)?.[field])}</strong>
      </span>`,
      )}
    </p>
  </figure>`;
}
