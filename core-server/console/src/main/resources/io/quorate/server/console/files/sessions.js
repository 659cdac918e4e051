import { useApi } from './api.js';
import { RecentChanges } from './changes.js';
import { Ago, Facts, Filters, Loaded, Note, PathLink, Section, SessionLink, Table, count, duration, html, number, parentOf, to } from './parts.js';

/** The list needs the connections of all servers, so it is loaded less often than other views. */
const LIST_EVERY_MILLIS = 10_000;

const NAMELESS = '(no name)';

/** The client is disconnected, or its server has not answered. */
const UNKNOWN = 'unknown';

const connected = (show) => ({ connection }) => (connection ? show(connection) : '');

export function Sessions({ parameters }) {
  const result = useApi('sessions', parameters, LIST_EVERY_MILLIS);
  return html`<h1>Sessions</h1>
    <${Filters} view="sessions" parameters=${parameters} fields=${[['q', 'Name, identity or id contains'], ['address', 'Address'], ['server', 'Server']]} />
    <${Loaded} result=${result}>${({ total, matching, clients, sessions }) => html`
      <${Note}>${matching < total && `${number(matching)} of `}${count(total, 'session')}.<//>
      <${Section} title="Clients with the most sessions">
        <${Table} rows=${clients} id=${(client) => client.name + client.address + client.protocol} columns=${[
          ['Client', ({ name, address }) => html`<a href=${to('sessions', { q: name, address })}>${name || NAMELESS}</a>`],
          ['Sessions', (client) => number(client.sessions), 'number'],
          ['Address', (client) => client.address || UNKNOWN],
          ['Protocol', (client) => client.protocol],
          ['Watches', (client) => number(client.watches), 'number'],
          ['Requests', (client) => number(client.requests), 'number'],
        ]} />
      <//>
      <${Section} title="Sessions with the most requests">
        <${Table} rows=${sessions} id=${(session) => session.id} columns=${[
          ['Session', (session) => html`<${SessionLink} id=${session.id} />`, 'data'],
          ['Client', (session) => session.name || NAMELESS],
          ['Address', ({ connection }) => connection?.address ?? UNKNOWN],
          ['Protocol', connected((connection) => connection.protocol)],
          ['Server', connected((connection) => connection.server), 'number'],
          ['Connected', connected((connection) => html`<${Ago} millis=${connection.sinceMillis} />`)],
          ['Watches', connected((connection) => number(connection.watches)), 'number'],
          ['Requests', connected((connection) => number(connection.requests)), 'number'],
        ]} />
        ${matching > sessions.length && html`<${Note}>Use the filter to find the other ${number(matching - sessions.length)}.<//>`}
      <//>`}<//>`;
}

export function Session({ parameters: { id } }) {
  const result = useApi('session', { id });
  return html`<h1>Session ${id}${result.data?.session.name && ' of ' + result.data.session.name}</h1>
    <${Loaded} result=${result}>${({ session: { name, timeoutMillis, connection }, owned, watches, truncated }) => html`
      <${Facts} facts=${[
        ['Client', name && html`<a href=${to('sessions', { q: name })}>${name}</a>`],
        ['Address', connection ? html`<a href=${to('sessions', { address: connection.address })}>${connection.address}</a>` : UNKNOWN],
        ['Protocol', connection?.protocol],
        ['Identities', connection?.identities.join(', ')],
        ['Connected', connection && html`to <a href=${to('sessions', { server: connection.server })}>server ${connection.server}</a>, <${Ago} millis=${connection.sinceMillis} />`],
        ['Requests', connection && number(connection.requests)],
        ['Timeout', duration(timeoutMillis)],
      ]} />
      ${truncated && html`<p class="warning">Some paths are left out, because they are too many or too long.</p>`}
      <${Section} title="Locks and ephemeral znodes">
        <${Table} rows=${owned} id=${(each) => each.path} columns=${[
          ['This session', ({ role, path }) => (role ? html`${role} <${PathLink} path=${parentOf(path)} />` : 'owns')],
          ['Ephemeral znode', ({ path }) => html`<${PathLink} path=${path} />`],
        ]} />
      <//>
      <${Section} title="Watches">
        <${Table} rows=${watches} id=${(path) => path} columns=${[['Path', (path) => html`<${PathLink} path=${path} />`]]} />
      <//>`}<//>
    <${RecentChanges} filter=${{ who: id }} />`;
}
