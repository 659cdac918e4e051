import { useApi } from './api.js';
import { Actor, Replaced } from './changes.js';
import {
  Ago,
  Badge,
  Difference,
  EditButton,
  EditHint,
  Empty,
  Loaded,
  Note,
  Section,
  Table,
  clock,
  html,
  usePages,
} from './parts.js';
import { Missing, RecipeDetail, RecipeList, pathColumn, pathOf } from './recipes.js';
import { Data, Watchers } from './tree.js';

const Broken = ({ config }) => config?.isBroken && html`<${Badge} tone="bad">invalid JSON<//>`;

export const Configs = ({ parameters }) => html`<${RecipeList} kind="CONFIG" parameters=${parameters}>
  ${({ configs }, noMatch) => html`<${Section}>
    <${Table} rows=${configs.toSorted((one, other) => other.isBroken - one.isBroken)} id=${pathOf} pageSizes=${[20, 8]}
      empty=${
        noMatch ||
        html`<${Empty} icon="configuration" title="There is no configuration."
          code=${'quorate.config("/config/greeting", Codec.TEXT).set("hello");'}>
        This view lists the znodes below /config, and every znode with a history:
      <//>`
      }
      columns=${[
        pathColumn('Configuration', 'CONFIG'),
        ['Version', (config) => config.version, 'number'],
        ['Changed', (config) => html`<${Ago} millis=${config.modifiedMillis} />`],
        ['Value', (config) => html`<${Broken} config=${config} /> ${config.preview}`, 'data wide'],
      ]} />
  <//>`}
<//>`;

export const Config = ({ parameters }) => html`<${RecipeDetail} kind="CONFIG" parameters=${parameters}
  badge=${({ configs: [config] }) =>
    config && html`<${Badge}>version ${config.version}<//><${Broken} config=${config} />`}>
  ${({ configs: [config] }) =>
    config
      ? html`<div class="halves"><${Current} path=${config.path} /><${Versions} config=${config} /></div>`
      : html`<${Missing} kind="CONFIG" noun="configuration" />`}
<//>`;

const Current = ({ path }) =>
  html`<div><${Loaded} result=${useApi('znode', { path })}>${({ value }) => html`
  <${Data} path=${path} value=${value}><${Note}>Watched by <${Watchers} path=${path} />.${' '}
    An application that rejects this value keeps its last good one, which the servers cannot see.<//><//>`}<//></div>`;

const hasPreview = (change) =>
  change?.operation === 'set' && change.before != null && change.after != null && change.before !== change.after;

function Versions({ config: { path, version: current, versions } }) {
  const [shown, pager] = usePages(versions, [10, 5]);
  return html`<${Section} title="Versions">
    ${shown.map(
      ({
        version,
        timeMillis,
        change,
        difference,
        data,
      }) => html`<details key=${version} open=${version === current || undefined}>
      <summary>
        <strong>Version ${version}${version === current && ' (current)'}</strong>
        <span class="note">${
          timeMillis > 0 && html` <${Ago} millis=${timeMillis} />`
        }${change?.name && `, by ${change.name}`}</span>
        ${hasPreview(change) && html`<div class="data"><${Replaced} ...${change} /></div>`}
      </summary>
      ${(difference || !hasPreview(change)) && html`<${Difference} lines=${difference} />`}
      ${
        change &&
        html`<${Note}>Written at ${clock(timeMillis)} by <${Actor} row=${change} /> from ${change.address}.<//>`
      }
      ${
        version !== current &&
        data != null &&
        html`<p>
        <${EditButton} edit=${{ title: `Roll back to version ${version}`, action: 'SET', path, data }}>
          Roll back to version ${version}
        <//>
      </p>`
      }
    </details>`,
    )}
    ${pager}
    ${
      versions.length === 1 &&
      current > 0 &&
      html`<${Note}>
      Earlier versions were written without a history, so you cannot roll back. <code>
        quorate config set</code> keeps one.
    <//>`
    }
    ${versions.length > 1 && html`<${EditHint}>roll back to an earlier version<//>`}
  <//>`;
}
