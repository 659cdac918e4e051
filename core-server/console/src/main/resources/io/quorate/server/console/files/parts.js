// Formats and small components that several views use.
import { now, queryOf, update, useShared } from './api.js';

export const html = htm.bind(preact.h);

// ---- formats

export const number = (value) => Math.round(value).toLocaleString('en');

export const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? '' : 's'}`;

export function bytes(value) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, value)) / 10));
  const scaled = value / 1024 ** power;
  return `${scaled.toFixed(power > 0 && scaled < 10 ? 1 : 0)} ${units[power]}`;
}

export function duration(millis) {
  const seconds = Math.max(0, Math.floor(millis / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 2 * 3600) return `${Math.floor(seconds / 60)} min`;
  if (seconds < 2 * 86400) return `${Math.floor(seconds / 3600)} hours`;
  return `${Math.floor(seconds / 86400)} days`;
}

export const since = (millis) => duration(now() - millis);

export const clock = (millis) => new Date(millis).toLocaleTimeString('en-GB');

export const Ago = ({ millis }) =>
  html`<time datetime=${new Date(millis).toISOString()} title=${new Date(millis).toString()}>${since(millis)} ago</time>`;

// ---- links

export const to = (view, parameters = {}) => '#/' + view + queryOf(parameters);

export const parentOf = (path) => path.slice(0, path.lastIndexOf('/')) || '/';

export const nameOf = (path) => path.slice(path.lastIndexOf('/') + 1);

export const PathLink = ({ path, text }) => html`<a class="path" href=${to('tree', { path })}>${text ?? path}</a>`;

export const SessionLink = ({ id, name }) =>
  id ? html`<a href=${to('session', { id })}>${name || id}</a>` : name;

// ---- components

export const Badge = ({ tone = '', children }) => html`<span class=${'badge ' + tone}>${children}</span>`;

export const Section = ({ title, children }) => html`<section><h2>${title}</h2>${children}</section>`;

export const Note = ({ children }) => html`<p class="note">${children}</p>`;

/** Shows the result of useApi. The child is a function of the data. */
export const Loaded = ({ result: { data, problem }, children: show }) => html`
  ${problem && html`<p class="problem" role="alert">${problem}${data && ' The page shows the last known state.'}</p>`}
  ${data ? show(data) : !problem && html`<p class="note loading">Loading…</p>`}`;

/**
 * Columns are [heading, function of the row, optional class]. On a phone, each row becomes a card.
 * The id of a row keeps the focus in place while the data changes.
 */
export function Table({ rows, columns, id, empty = 'None.', rowClass = () => '' }) {
  if (rows.length === 0) return html`<${Note}>${empty}<//>`;
  return html`<table>
    <thead><tr>${columns.map(([heading, , type]) => html`<th scope="col" class=${type}>${heading}</th>`)}</tr></thead>
    <tbody>
      ${rows.map((row, index) => html`<tr key=${id ? id(row) : index} class=${rowClass(row)}>
        ${columns.map(([heading, cell, type]) => html`<td class=${type} data-heading=${heading}><div>${cell(row, index)}</div></td>`)}
      </tr>`)}
    </tbody>
  </table>`;
}

/** Facts are [name, value]. Those without a value are left out. */
export const Facts = ({ facts }) => html`<dl>
  ${facts.filter(([, value]) => value || value === 0).map(([name, value]) => html`<div key=${name}><dt>${name}</dt><dd>${value}</dd></div>`)}
</dl>`;

/** A form whose fields become the address of a view. Fields are [name, label, optional choices]. */
export function Filters({ view, parameters, fields, kept = {}, action = 'Filter' }) {
  function submit(event) {
    event.preventDefault();
    location.hash = to(view, { ...kept, ...Object.fromEntries(new FormData(event.currentTarget)) });
  }
  return html`<form class="filters" onSubmit=${submit}>
    ${fields.map(([name, label, choices]) => html`<label key=${name + '=' + parameters[name]}>${label}
      ${choices
        ? html`<select name=${name}>
            ${Object.entries(choices).map(([value, text]) => html`<option value=${value} defaultSelected=${value === (parameters[name] ?? '')}>${text}</option>`)}
          </select>`
        : html`<input name=${name} defaultValue=${parameters[name] ?? ''} autocomplete="off" spellcheck=${false} />`}
    </label>`)}
    <button>${action}</button>
  </form>`;
}

export function Difference({ lines }) {
  if (!lines) return html`<${Note}>The difference is unknown, because a value was not kept.<//>`;
  if (lines.length === 0) return html`<${Note}>The data is the same.<//>`;
  const tags = { '-': 'del', '+': 'ins' };
  const shown = lines.filter((line, index) => index > 0 || !line.startsWith('@@'));
  return html`<pre class="difference" tabindex="0">
    ${shown.map((line) => html`<${tags[line[0]] ?? 'span'}>${line.startsWith('@@') ? '⋯' : line[0] + ' ' + line.slice(1)}<//>`)}
  </pre>`;
}

/** Opens the dialog for an edit. It appears only while editing is enabled. */
export function EditButton({ edit, children }) {
  const { editing } = useShared();
  return editing && html`<button onClick=${() => update({ edit })}>${children}</button>`;
}

export function EditHint({ children }) {
  const { editing, me } = useShared();
  return !editing && me.mayEdit && html`<${Note}>Choose “Enable editing” to ${children}.<//>`;
}
