// Who held which lock and when.
import { now } from './api.js';
import { ClientLink, RecipeLink, Table, clock, count, duration, html, to, usePages } from './parts.js';

const { useLayoutEffect, useRef, useState } = preactHooks;

export const PAUSES = { BROKEN: 'broken', DELAY: 'lock delay', HOLD: 'minimum hold' };

const BREAKS_NAMED_MAX = 3;
const LEVELS_MAX = 4;
const TICK_PIXELS_MIN = 90;
const TICK_SECONDS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 21600];
const SHOWN_MILLIS_MIN = 10_000;

/** The mean width of a letter in a bar, and the room around the name. */
const LETTER_PIXELS = 6;
const PADDING_PIXELS = 4;

/** Readers and the holders of permits may overlap. */
const isShared = (span) => span.mode !== '' && span.mode !== 'write';

export const modeOf = (mode) => mode && (Number.isNaN(Number(mode)) ? mode : count(Number(mode), 'permit'));

/** Puts spans that overlap, such as those of readers, into different levels. */
function inLevels(spans) {
  const ends = [];
  return spans
    .toSorted((one, other) => one.fromMillis - other.fromMillis)
    .map((span) => {
      const free = ends.findIndex((end) => end <= span.fromMillis);
      const level = Math.min(free < 0 ? ends.length : free, LEVELS_MAX - 1);
      ends[level] = span.toMillis || Infinity;
      return { ...span, level };
    });
}

function lengthOf(span) {
  const millis = millisOf(span);
  if (!span.fromMillis) return 'unknown';
  return millis < 1000 ? `${millis} ms` : millis < 10_000 ? `${(millis / 1000).toFixed(1)} s` : duration(millis);
}

/** Uses the unit of the step between two ticks, so that no label is rounded. */
function tickLabel(agoMillis, stepMillis) {
  const [millis, unit] = [
    [3_600_000, 'h'],
    [60_000, 'min'],
    [1000, 's'],
  ].find(([length]) => stepMillis >= length);
  return `−${agoMillis / millis} ${unit}`;
}

const textOfBreak = ({ by, unsafe }) => `broken ${unsafe ? 'unsafely ' : ''}by ${by}`;

const millisOf = (span) => (span.toMillis || now()) - span.fromMillis;

function useWidth() {
  const element = useRef();
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(entry.contentRect.width));
    observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  return [element, width];
}

/** With a kind, each row begins with a link to its recipe. The locks are those that have requests now. */
export function Timeline({ chart: { fromMillis, rows }, locks, kind }) {
  const [axis, width] = useWidth();
  const [pointed, setPointed] = useState();
  const [listed, setListed] = useState(false);
  const blocking = new Set(locks.filter((lock) => lock.blocks).map((lock) => lock.path));
  const [shown, pager] = usePages(
    rows.toSorted((one, other) => blocking.has(other.path) - blocking.has(one.path)),
    [8, 4],
  );
  const all = rows.flatMap((row) => row.spans.map((span) => ({ ...span, path: row.path })));
  const pauses = rows.flatMap((row) => row.pauses);
  const breaks = rows
    .flatMap((row) => row.breaks.map((mark) => ({ ...mark, path: row.path })))
    .sort((one, other) => other.timeMillis - one.timeMillis);

  // The time before the first span stays out, so that the bars are as wide as possible.
  const endMillis = now();
  const startMillis = Math.max(
    fromMillis,
    Math.min(endMillis - SHOWN_MILLIS_MIN, ...[...all, ...pauses].map((span) => span.fromMillis)),
  );
  const share = (millis) => Math.min(1, Math.max(0, (millis - startMillis) / (endMillis - startMillis)));
  const place = (from, until) => ({ left: `${100 * share(from)}%`, width: `${100 * (share(until) - share(from))}%` });
  const step =
    1000 *
    (TICK_SECONDS.find((seconds) => width * share(startMillis + 1000 * seconds) >= TICK_PIXELS_MIN) ??
      TICK_SECONDS.at(-1));
  const ticks = [];
  for (let millis = endMillis; millis >= startMillis; millis -= step) ticks.push(millis);

  const leads = rows.every((row) => row.kind === 'ELECTION');
  function labelOf(name, mode, pixels) {
    const fits = (text) => text && text.length * LETTER_PIXELS + PADDING_PIXELS <= pixels;
    if (mode && fits(`${name} · ${mode}`)) return `${name} · ${mode}`;
    return fits(name) || pixels >= TICK_PIXELS_MIN / 2 ? name : '';
  }

  function bar(row, span) {
    const { name, session, token } = span.owner;
    const [from, until] = [span.fromMillis || row.knownFromMillis, span.toMillis || endMillis];
    const tone = span.toMillis ? '' : blocking.has(row.path) ? 'weak' : 'holds';
    return html`<a class=${`span ${tone} ${isShared(span) ? 'shared' : ''} ${pointed === name ? 'pointed' : ''}`}
      tabindex="-1"
      href=${session ? to('client', { id: session }) : undefined}
      title=${`${name}: ${span.mode && `${modeOf(span.mode)}, `}${lengthOf(span)}, token ${token || 'unknown'}`}
      onPointerEnter=${() => setPointed(name)} onPointerLeave=${() => setPointed()}
      style=${{ ...place(from, until), '--level': span.level }}>
        ${labelOf(name || session, modeOf(span.mode), width * (share(until) - share(from)))}
      </a>`;
  }

  function pauseBar(row, pause) {
    const [from, until] = [pause.fromMillis || row.knownFromMillis, pause.toMillis || endMillis];
    return html`<span class="span pause" title=${`Waiting for ${pause.reason}: ${lengthOf(pause)}`}
      style=${{ ...place(from, until), '--level': pause.level }}>
        ${labelOf(PAUSES[pause.kind], '', width * (share(until) - share(from)))}
      </span>`;
  }

  const tracks = shown.map((row) => {
    const spans = inLevels([...row.spans, ...row.pauses]);
    const sharer = row.spans.find(isShared);
    return html`<div class="row" key=${row.path}>
      ${
        kind &&
        html`<div class="subject">
        <${RecipeLink} kind=${kind} path=${row.path} />
        ${sharer && html`<span class="note">${sharer.mode === 'read' ? 'readers share it' : 'semaphore'}</span>`}
      </div>`
      }
      <div class="track" aria-hidden="true" style=${{ '--levels': 1 + Math.max(...spans.map((span) => span.level)) }}>
        ${ticks.map((millis) => html`<span class="tick" style=${{ left: `${100 * share(millis)}%` }} />`)}
        ${
          row.knownFromMillis > startMillis &&
          html`<span class="unrecorded" title="Not recorded" style=${place(startMillis, row.knownFromMillis)} />`
        }
        ${spans.map((span) => (span.owner ? bar(row, span) : pauseBar(row, span)))}
        ${row.breaks.map(
          (mark) =>
            html`<span class="break" title=${textOfBreak(mark)}
              style=${{ left: `${100 * share(mark.timeMillis)}%` }} />`,
        )}
        </div>
    </div>`;
  });

  return html`
    <div class=${kind ? 'timeline named' : 'timeline'} hidden=${listed}>
      ${tracks}
      <div class="row" aria-hidden="true">
        <div class="axis" ref=${axis}>
          ${ticks
            .filter((millis) => width * share(millis) > TICK_PIXELS_MIN / 3)
            .map(
              (millis) =>
                html`<span style=${{ left: `${100 * share(millis)}%` }}>
                  ${millis === endMillis ? clock(millis) : tickLabel(endMillis - millis, step)}
                </span>`,
            )}
        </div>
      </div>
      ${pager}
    </div>
    ${
      listed &&
      html`<${Table} rows=${all.sort((one, other) => other.fromMillis - one.fromMillis)} pageSizes=${[10, 4]}
        columns=${[
          ['Path', (span) => span.path, 'data'],
          ['Client', ({ owner }) => html`<${ClientLink} id=${owner.session} name=${owner.name} />`],
          all.some(isShared) && ['Mode', (span) => modeOf(span.mode)],
          ['From', (span) => (span.fromMillis ? clock(span.fromMillis) : 'unknown')],
          ['For', lengthOf],
          ['Fencing token', (span) => span.owner.token, 'data extra'],
        ].filter(Boolean)} />`
    }
    <div class="legend">
      ${
        !listed &&
        html`
        <span><span class="swatch holds" /> ${leads ? 'leads' : 'holds'} now</span>
        ${blocking.size > 0 && html`<span><span class="swatch weak" /> keeps others waiting long</span>`}
        <span><span class="swatch" /> ${leads ? 'led' : 'held'} earlier</span>
        ${all.some(isShared) && html`<span><span class="swatch shared" /> shared, may overlap</span>`}
        ${pauses.length > 0 && html`<span><span class="swatch pause" /> kept for a former holder</span>`}`
      }
      ${breaks.slice(0, BREAKS_NAMED_MAX).map(
        (mark) =>
          html`<span class="breaker"><span class="swatch break" />${' '}
            ${clock(mark.timeMillis)}: ${kind && mark.path} ${textOfBreak(mark)}</span>`,
      )}
      <button class="quiet" onClick=${() => setListed(!listed)}>${listed ? 'Show as bars' : 'Show as a table'}</button>
    </div>`;
}
