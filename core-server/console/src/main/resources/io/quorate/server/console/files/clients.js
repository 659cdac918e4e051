// The sessions of the ensemble, grouped by client, and one session.
import { useApi } from './api.js';
import { Work } from './applications.js';
import { RecentChanges } from './changes.js';
import {
  Ago,
  ApplicationLink,
  ClientLink,
  Empty,
  Facts,
  Filters,
  Heading,
  Loaded,
  Note,
  Notice,
  Section,
  Table,
  TreeLink,
  count,
  duration,
  html,
  number,
  to,
} from './parts.js';

/** The list needs the connections of all servers, so it is loaded less often than other views. */
const LIST_EVERY_MILLIS = 10_000;

const NAMELESS = '(no name)';

/** The client is disconnected, or its server has not answered. */
const UNKNOWN = 'unknown';

const connected =
  (show) =>
  ({ connection }) =>
    connection ? show(connection) : '';

export function Clients({ parameters, overview }) {
  const result = useApi('sessions', parameters, LIST_EVERY_MILLIS);
  const servers = [
    ['', 'All servers'],
    ...(overview.data?.servers ?? []).map(({ id }) => [String(id), `Server ${id}`]),
  ];
  return html`<${Heading} title="Clients">
      <${Filters} view="clients" parameters=${parameters}
        fields=${[['q', 'Name, identity or id'], ['address', 'Address'], ['server', 'Server', servers]]} />
    <//>
    <${Loaded} result=${result}>${({ total, matching, addresses, sessions }) =>
      total === 0
        ? html`<section><${Empty} icon="clients" title="No client is connected.">
          Each connected client has a session, which appears here.
        <//></section>`
        : html`
      <${Section} title="Addresses with the most sessions"
        tools=${html`<span class="note">
          ${matching < total && `${number(matching)} of `}${count(total, 'session')}
        </span>`}>
        <${Table} rows=${addresses.flatMap(Object.entries)} pageSizes=${[5, 3]} empty="No client matches." columns=${[
          ['Address', ([address]) => html`<a href=${to('clients', { address })}>${address || UNKNOWN}</a>`],
          ['Sessions', ([, sessions]) => number(sessions), 'number'],
        ]} />
      <//>
      <${Section} title="Sessions with the most requests">
        <${Table} rows=${sessions} id=${(session) => session.id} pageSizes=${[10, 5]} empty="No session matches."
          columns=${[
            [
              'Session',
              ({ id, name }) =>
                html`<${ClientLink} id=${id} name=${name || NAMELESS} /> <span class="data note">${id}</span>`,
            ],
            ['Address', ({ connection }) => connection?.address ?? UNKNOWN],
            ['Server', connected((connection) => connection.server), 'number'],
            ['Connected', connected((connection) => html`<${Ago} millis=${connection.sinceMillis} />`), 'extra'],
            ['Watches', connected((connection) => number(connection.watches)), 'number extra'],
            ['Requests', connected((connection) => number(connection.requests)), 'number'],
          ]} />
        ${
          matching > sessions.length &&
          html`<${Note}>Use the filter to find the other ${number(matching - sessions.length)}.<//>`
        }
      <//>`}<//>`;
}

export function Client({ parameters: { id } }) {
  const result = useApi('session', { id });
  const work = useApi('application', { id, environment: '' });
  const name = result.data?.session.name;
  return html`<${Heading} title=${name || `Session ${id}`} parent=${[to('clients'), 'Clients']}>
      ${name && html`<a class="quiet" href=${to('clients', { q: name })}>All sessions with this name</a>`}
    <//>
    <${Loaded} result=${result}>${({ session: { timeoutMillis, connection }, owned, truncated }) => html`
      <section><${Facts} facts=${[
        ['Application', work.data && html`<${ApplicationLink} name=${work.data.name} />`],
        ['Session', html`<span class="data">${id}</span>`],
        [
          'Address',
          connection
            ? html`<a href=${to('clients', { address: connection.address })}>${connection.address}</a>`
            : UNKNOWN,
        ],
        ['Protocol', connection?.protocol],
        ['Identities', connection?.identities.join(', ')],
        [
          'Connected',
          connection &&
            html`to <a href=${to('clients', { server: connection.server })}>
              server ${connection.server}</a>, <${Ago} millis=${connection.sinceMillis} />`,
        ],
        ['Requests', connection && number(connection.requests)],
        ['Watches', connection && number(connection.watches)],
        ['Timeout', duration(timeoutMillis)],
      ]} /></section>
      <${Loaded} result=${work}>${(it) => html`<${Work} ...${it} />`}<//>
      ${truncated && html`<${Notice}>Some paths are left out, because they are too many.<//>`}
      <${Section} title="Ephemeral znodes">
        <${Table} rows=${owned} id=${(path) => path} pageSizes=${[10, 2]}
          columns=${[['Path', (path) => html`<span class="path">${path}</span> <${TreeLink} path=${path} />`]]} />
      <//>`}<//>
    <${RecentChanges} filter=${{ who: id, environment: '' }} />`;
}
