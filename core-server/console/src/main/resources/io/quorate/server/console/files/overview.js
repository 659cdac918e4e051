import { now, useApi } from './api.js';
import { Ago, Badge, Loaded, Note, PathLink, Section, Table, bytes, count, duration, html, number, since, to } from './parts.js';

const { useEffect, useRef } = preactHooks;

const CHART_HEIGHT = 150;
const CHART_SECONDS = 300;
const SAMPLE_SECONDS = 2;
const LOCKS_NAMED_MAX = 10;

const CHARTS = [
  ['writes', 'Writes per second'],
  ['reads', 'Reads per second'],
  ['syncMillis', 'Disk sync, mean in ms'],
  ['writeMillis', 'Write latency, mean in ms'],
  ['readMillis', 'Read latency, mean in ms'],
  ['pauseMillis', 'Pauses of the process in ms'],
];

export function Overview() {
  const overview = useApi('overview');
  const contention = useApi('contention');
  const locks = (!contention.problem && contention.data) || [];
  return html`<${Loaded} result=${overview}>${(data) => html`
    <h1 class=${'summary ' + (data.warnings.length > 0 ? 'bad' : 'good')}>${sentence(data, locks)}</h1>
    <p class="note">
      <a href=${to('sessions')}>${count(data.sessions, 'session')}</a>, <a href=${to('tree')}>${count(data.znodes, 'znode')}</a>,${' '}
      <a href=${to('recipes')}>locks, leaders, services, queues and configuration</a>.
      ${contention.problem && !overview.problem && ' The waiters for locks are unknown: ' + contention.problem}
      ${locks.length > 0 && ' Clients wait for '}
      ${locks.slice(0, LOCKS_NAMED_MAX).map((path, index) => html`${index > 0 && ', '}<${PathLink} key=${path} path=${path} />`)}
    </p>
    <div aria-live="polite">
      ${data.warnings.map((warning) => html`<p class="warning"><strong>${warning.text}</strong> ${warning.next}</p>`)}
    </div>
    <${Section} title="Servers"><${Servers} servers=${data.servers} /><//>
    <${Section} title="The last five minutes">
      <div class="charts">
        ${CHARTS.map(([field, title]) => html`<${Chart} field=${field} title=${title} servers=${data.servers} />`)}
      </div>
    <//>`}<//>`;
}

function sentence({ summary, leader, electionMillis }, locks) {
  const leads = electionMillis ? `has led for ${since(electionMillis)}` : 'leads';
  return [
    summary,
    leader >= 0 && `Server ${leader} ${leads}.`,
    locks.length > 0 && `${count(locks.length, 'lock')} ${locks.length === 1 ? 'has' : 'have'} waiters.`,
  ].filter(Boolean).join(' ');
}

function Servers({ servers }) {
  const reported = (show) => ({ report, id }) => (report ? show(report, id) : '');
  const tone = ({ report }) => (!report?.status.serving ? 'bad' : report.status.role === 'leader' ? 'good' : '');
  const election = servers.map((server) => server.report).filter((report) => report?.election)
    .sort((one, other) => other.electionMillis - one.electionMillis || other.election.length - one.election.length)[0];
  return html`<${Table} rows=${servers} id=${(server) => server.id} columns=${[
      ['Server', ({ id }) => html`<span class=${'swatch color-' + ((id - 1) % 8)} /> ${id}`],
      ['Peer address', (server) => server.address],
      ['Role', (server) => html`<${Badge} tone=${tone(server)}>${server.role}<//>`],
      ['Lag', lag],
      ['Disk free', reported((report) => (report.usableBytes < 0 ? 'unknown' : bytes(report.usableBytes))), 'number'],
      ['Connections', reported(({ status }, id) => html`<a href=${to('sessions', { server: id })}>${count(status.connections, 'connection')}</a>`), 'number'],
      ['Watches', reported(({ status }) => number(status.watches)), 'number'],
      ['Last election', reported((report) => html`epoch ${report.status.epoch}${report.electionMillis > 0 && html`, <${Ago} millis=${report.electionMillis} />`}`)],
      ['Up for', reported(({ status }) => duration(status.uptimeMillis))],
      ['Release', reported((report) => report.release)],
    ]} />
    ${election && html`<${Note}>The last election: ${election.election}.<//>`}`;
}

function lag({ behind, lagMillis, lags, report }) {
  if (behind < 0 || (!report && !lags)) return 'unknown';
  return !lags ? 'none' : html`<${Badge} tone="bad">${count(behind, 'write')}, for ${duration(lagMillis)}<//>`;
}

/** One line for each server. */
function Chart({ field, title, servers }) {
  const box = useRef();
  const plot = useRef();
  const lastSamples = useRef({}); // by server, so that a silent server keeps its line
  const ids = servers.map((server) => server.id);
  const css = (name) => () => getComputedStyle(document.body).getPropertyValue(name);
  const format = (value) => (value == null ? '–' : value < 10 ? value.toFixed(1) : number(value));

  useEffect(() => {
    const axis = { stroke: css('--muted'), grid: { stroke: css('--line'), width: 1 }, ticks: { show: false } };
    const size = () => ({ width: box.current?.clientWidth ?? 0, height: CHART_HEIGHT });
    plot.current = new uPlot({
      ...size(),
      cursor: { drag: { x: false }, y: false },
      scales: { y: { range: (chart, min, max) => [0, Math.max(1, (max ?? 0) * 1.1)] } },
      axes: [{ ...axis, size: 24, space: 70, values: '{HH}:{mm}', incrs: [60, 120, 300] }, { ...axis, size: 48 }],
      legend: { show: false },
      series: [{}, ...ids.map((id) => ({ stroke: css('--color-' + ((id - 1) % 8)), width: 1.5, points: { show: false } }))],
    }, [[], ...ids.map(() => [])], box.current);
    const observer = new ResizeObserver(() => plot.current.setSize(size()));
    observer.observe(box.current);
    return () => {
      observer.disconnect();
      plot.current.destroy();
    };
  }, [ids.join()]);

  useEffect(() => {
    const end = Math.floor(now() / 1000 / SAMPLE_SECONDS) * SAMPLE_SECONDS;
    const times = Array.from({ length: CHART_SECONDS / SAMPLE_SECONDS }, (_, i) => end - CHART_SECONDS + (i + 1) * SAMPLE_SECONDS);
    // A sample is the mean of the interval before it.
    const lineOf = (samples) => times.map((time) => {
      const sample = samples.find((each) => each.timeMillis >= time * 1000);
      return sample && sample.timeMillis - time * 1000 < SAMPLE_SECONDS * 1000 + sample.pauseMillis ? sample[field] : null;
    });
    servers.filter(({ report }) => report).forEach(({ id, report }) => { lastSamples.current[id] = report.vitals?.samples; });
    plot.current.setData([times, ...ids.map((id) => lineOf(lastSamples.current[id] ?? []))]);
  }, [servers]);

  return html`<figure>
    <figcaption>${title}</figcaption>
    <div ref=${box} class="plot" aria-hidden="true" />
    <p class="legend">
      ${servers.map(({ id, report }) => html`<span><span class=${'swatch color-' + ((id - 1) % 8)} /> Server ${id}: ${format(report?.vitals?.samples.at(-1)?.[field])} </span>`)}
    </p>
  </figure>`;
}
