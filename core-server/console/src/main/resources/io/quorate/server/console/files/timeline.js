// Who held which lock and when, with the elections of the servers across all rows.
import { now } from './api.js';
import { Note, PathLink, SessionLink, Table, clock, duration, html, to } from './parts.js';

const COLORS = 8;
const LEVELS_MAX = 4;
const LISTED_MAX = 200;
const LEGEND_MAX = 16;

/** A client keeps its color while the page is open. */
const colors = new Map();

function colorOf(name) {
  if (colors.size > 1000) colors.clear();
  if (!colors.has(name)) colors.set(name, colors.size % COLORS);
  return 'color-' + colors.get(name);
}

/** Puts spans that overlap, such as those of readers, into different levels. */
function inLevels(spans) {
  const ends = [];
  const placed = [...spans].sort((one, other) => one.fromMillis - other.fromMillis).map((span) => {
    const free = ends.findIndex((end) => end <= span.fromMillis);
    const level = Math.min(free < 0 ? ends.length : free, LEVELS_MAX - 1);
    ends[level] = span.toMillis || Infinity;
    return { ...span, level };
  });
  return placed.map((span) => ({ ...span, levels: ends.length }));
}

const lengthOf = ({ fromMillis, toMillis }) => {
  const millis = (toMillis || now()) - fromMillis;
  return !fromMillis ? 'unknown' : millis < 2000 ? `${millis} ms` : duration(millis);
};

/** Names the client that held the lock longest. The present holder may not be the cause of long waits. */
export function LongestHold({ spans }) {
  const millisOf = (span) => (span.toMillis || now()) - span.fromMillis;
  const sorted = spans.filter((span) => span.fromMillis).sort((one, other) => millisOf(other) - millisOf(one));
  if (sorted.length < 3) return null;
  const { owner, fromMillis } = sorted[0];
  return html`<p class="lead">
    <${SessionLink} id=${owner.session} name=${owner.name} /> held it longest, for ${lengthOf(sorted[0])} from ${clock(fromMillis)}.${' '}
    The median is ${lengthOf(sorted[sorted.length >> 1])}.
  </p>`;
}

export function Timeline({ chart: { fromMillis, rows, elections } }) {
  if (rows.length === 0) return html`<${Note}>No client has held a lock or a leadership in this time.<//>`;
  const endMillis = now();
  const percent = (millis) => (100 * Math.min(1, Math.max(0, (millis - fromMillis) / (endMillis - fromMillis))));
  const place = (from, until) => ({ left: percent(from) + '%', width: percent(until) - percent(from) + '%' });
  const names = [...new Set(rows.flatMap((row) => row.spans.map((span) => span.owner.name)))].sort();
  const all = rows.flatMap((row) => row.spans.map((span) => ({ ...span, path: row.path })));

  return html`
    <div class="timeline">
      ${rows.map((row) => html`<div class="row" key=${row.path}>
        <${PathLink} path=${row.path} />
        <div class="track" aria-hidden="true">
          ${row.knownFromMillis > fromMillis && html`<span class="unknown" title="Not recorded" style=${place(fromMillis, row.knownFromMillis)} />`}
          ${inLevels(row.spans).map((span) => html`<a
            class=${'span ' + colorOf(span.owner.name)}
            tabindex="-1"
            href=${span.owner.session ? to('session', { id: span.owner.session }) : undefined}
            title=${`${span.owner.name}: ${lengthOf(span)}, token ${span.owner.token || 'unknown'}`}
            style=${{
              ...place(span.fromMillis || row.knownFromMillis, span.toMillis || endMillis),
              top: (100 * span.level) / span.levels + '%',
              height: 100 / span.levels + '%',
            }} />`)}
          ${elections.map((election) => html`<span class="election" title=${election.text} style=${{ left: percent(election.timeMillis) + '%' }} />`)}
        </div>
      </div>`)}
      <div class="row" aria-hidden="true">
        <span />
        <div class="axis"><span>${clock(fromMillis)}</span><span>${clock((fromMillis + endMillis) / 2)}</span><span>now</span></div>
      </div>
    </div>
    <p class="legend">
      ${names.slice(0, LEGEND_MAX).map((name) => html`<span><span class=${'swatch ' + colorOf(name)} /> ${name} </span>`)}
      ${elections.map((election) => html`<span><span class="swatch election" /> ${clock(election.timeMillis)}: ${election.text.split(' (')[0]} </span>`)}
    </p>
    <details>
      <summary>The same as a table</summary>
      <${Table} rows=${all.sort((one, other) => other.fromMillis - one.fromMillis).slice(0, LISTED_MAX)} columns=${[
        ['Path', (span) => html`<${PathLink} path=${span.path} />`],
        ['Holder', ({ owner }) => html`<${SessionLink} id=${owner.session} name=${owner.name} />`],
        ['From', (span) => (span.fromMillis ? clock(span.fromMillis) : 'unknown')],
        ['For', (span) => lengthOf(span) + (span.toMillis ? '' : ' so far')],
        ['Token', (span) => span.owner.token, 'data'],
      ]} />
    </details>`;
}
