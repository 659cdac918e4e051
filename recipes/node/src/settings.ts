import { existsSync, readFileSync, statSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { isIPv6 } from 'node:net';
import { join, resolve } from 'node:path';
import { createSecureContext } from 'node:tls';
import * as check from './check.js';
import { messageOf } from './errors.js';

const KEEP_ALIVE = { keepAlive: true, timeout: 15_000 };

/** Parses a text such as `n1:2181,n2/shop`. */
export function parseServers(connect: string): { addresses: string[]; namespace: string } {
  check.matching(/^[^/]+(\/(?!\/)[^,]*)?$/, 'host:port,host:port/namespace')('servers', connect);
  const [hosts, ...segments] = connect.trim().split('/');
  const addresses = hosts.split(',').map((part) => {
    const each = part.trim();
    const found = /^([\w.-]+|\[[\da-f:.]+])(?::(\d+))?$/i.exec(isIPv6(each) ? `[${each}]` : each);
    if (!found) throw new TypeError(`Expected a server as host:port, found '${each}'.`);
    check.between(1, 65_535)('a port', Number(found[2] ?? 2181));
    return `${found[1]}:${found[2] ?? 2181}`;
  });
  const namespace = segments.join('/') && `/${segments.join('/')}`;
  if (namespace) check.path('the namespace', namespace);
  return { addresses: [...new Set(addresses)], namespace };
}

/** The certificates and the login of a client. Renewed files take effect at the next request. */
export class Credentials {
  readonly tls?: string;
  agent: http.Agent;
  headers: http.OutgoingHttpHeaders;
  readonly #tokenFile?: string;
  readonly #auth?: string;
  readonly #files: string[];
  #versions: string;

  constructor({ tls, tokenFile, auth }: { tls?: string; tokenFile?: string; auth?: string }) {
    if (!(tokenFile || auth || (tls && existsSync(join(tls, 'tls.crt'))))) {
      ({ QUORATE_TOKEN_FILE: tokenFile, QUORATE_AUTH: auth } = process.env);
    }
    if (tokenFile && auth) {
      throw new TypeError('Expected either a token file or auth, found both. A request can have only one login.');
    }
    const place = tls ?? process.env.QUORATE_TLS;
    this.tls = place && resolve(place);
    this.#tokenFile = tokenFile && resolve(tokenFile);
    this.#auth = auth;
    const names = place && existsSync(place) && statSync(place).isFile() ? [''] : ['ca.crt', 'tls.crt', 'tls.key'];
    this.#files = place ? names.map((name) => resolve(place, name)) : [];
    this.#versions = this.#readVersions();
    this.agent = this.#newAgent();
    this.headers = this.#readHeaders();
  }

  refresh(warn: (message: string) => void): void {
    try {
      const versions = this.#readVersions();
      if (versions === this.#versions) return;
      this.#versions = versions;
      // The connections of the former agent close when they are idle.
      [this.agent, this.headers] = [this.#newAgent(), this.#readHeaders()];
    } catch (error) {
      warn(`The former certificate and token stay in use, because the new files are invalid: ${messageOf(error)}`);
    }
  }

  #readVersions(): string {
    const found = [...this.#files, this.#tokenFile].map((file) => file && statSync(file, { throwIfNoEntry: false }));
    return found.map((each) => each && [each.mtimeMs, each.size]).join();
  }

  #newAgent(): http.Agent {
    if (!this.tls) return new http.Agent(KEEP_ALIVE);
    const [ca, cert, key] = this.#files.map((file) => (existsSync(file) ? readFileSync(file, 'utf8') : undefined));
    if (!(ca ?? cert)?.includes('BEGIN CERTIFICATE')) {
      throw new TypeError(`Expected a PEM file, or a directory with ca.crt or tls.crt, at ${this.tls}.`);
    }
    return new https.Agent({ ...KEEP_ALIVE, secureContext: createSecureContext({ ca, cert, key: key ?? cert }) });
  }

  #readHeaders(): http.OutgoingHttpHeaders {
    const login = this.#tokenFile ? `token:${readFileSync(this.#tokenFile, 'utf8').trim()}` : this.#auth;
    if (!login) return {};
    const [, token, password] = /^(?:token:([!-~]+)|password:(.+:.*))$/.exec(login) ?? [];
    if (token) return { authorization: `Bearer ${token}` };
    if (password) return { authorization: `Basic ${Buffer.from(password).toString('base64')}` };
    throw new TypeError('Expected a token of one line, or auth as password:USER:PASSWORD or token:TOKEN.');
  }
}
