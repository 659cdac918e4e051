// The applications, and what their processes do.
import { useApi } from './api.js';
import { JobTable } from './jobs.js';
import {
  ApplicationLink,
  ClientLink,
  Filters,
  Gaps,
  Heading,
  Loaded,
  RecipeLink,
  Section,
  Table,
  html,
  usePages,
} from './parts.js';
import { ReleaseLink, State } from './rollouts.js';
import { InstanceState, InstanceTable } from './services.js';

const NO_NAME =
  'A process names its application with spring.application.name, or with a client name such as “shop on n1”.';

export function Applications({ parameters, summary }) {
  const findings = ({ paths }) => (summary.data?.findings ?? []).filter(({ path }) => paths.includes(path));
  const finding = ({ path, text, severe }) =>
    html`<div class=${severe ? 'state bad' : 'state weak'}>${path} ${text}</div>`;
  return html`<${Heading} title="Applications">
      <${Filters} view="applications" parameters=${parameters} fields=${[['q', 'Filter by name']]} />
    <//>
    <${Loaded} result=${useApi('applications', parameters)}>${({ applications, gaps }) => html`<${Gaps} gaps=${gaps} />
      <section><${Table} rows=${applications} id=${(row) => row.name} pageSizes=${[50, 8]} empty=${NO_NAME} columns=${[
        ['Application', ({ name }) => html`<${ApplicationLink} name=${name} />`],
        ['Processes', (row) => row.processes, 'number'],
        ['Its services and jobs need attention', (row) => findings(row).map(finding), 'wide'],
      ]} /></section>`}<//>`;
}

export const Application = ({ parameters: { name = '' } }) => html`
  <${Heading} title=${name || 'Processes without an application'} parent=${['#/applications', 'Applications']} />
  <${Loaded} result=${useApi('application', { name })}>${(it) => html`<${Work} ...${it} />`}<//>`;

const Release = ({ reader }) => html`<div>
  <${ReleaseLink} ...${reader} /> <${State} state=${reader.state} /> ${reader.reason}
  <span class="note">${reader.identity}</span>
</div>`;

function Roles({ roles }) {
  const [shown, pager] = usePages(roles, [8, 2]);
  const line = ({ role, kind, path }) => html`<div>${role} <${RecipeLink} kind=${kind} path=${path} /></div>`;
  return [shown.map(line), pager];
}

/** Shows some processes with their services and jobs. */
export function Work({ processes, services, jobs, gaps }) {
  const instancesOf = ({ name, session }) =>
    services
      .flatMap((it) => it.instances)
      .filter((it) => !it.missing && (name ? it.process === name : it.session === session));
  return html`<${Gaps} gaps=${gaps} />
    <${Section} title="Processes">
      <${Table} rows=${processes} id=${(it) => it.session} pageSizes=${[20, 2]}
        empty="No process is connected." columns=${[
          ['Process', ({ name, session }) => html`<${ClientLink} id=${session} name=${name} />`, 'name'],
          ['Health', (it) => instancesOf(it).map((status) => html`<${InstanceState} status=${status} /> `), 'short'],
          ['Release', (it) => it.readers.map((reader) => html`<${Release} reader=${reader} />`), 'name'],
          ['Work', (it) => html`<${Roles} roles=${it.roles} />`, 'wide whole'],
        ]} />
    <//>
    ${services.map(
      (service) => html`<${Section} title=${html`Traffic of <${RecipeLink} kind="SERVICE" path=${service.path} />`}>
      <${InstanceTable} service=${service} />
    <//>`,
    )}
    ${jobs.length > 0 && html`<${Section} title="Jobs"><${JobTable} jobs=${jobs} /><//>`}`;
}
