// The connection to the server, and the state that all views share.
const { useEffect, useReducer, useState } = preactHooks;

const PAUSE_MILLIS_MAX = 30_000;

/** An update must not take away a link that the user is about to follow. See also .held in style.css. */
const IN_USE = 'main a:focus-visible, .journal:hover';

export const shared = {
  me: null,
  authorization: null, // only in memory, so a reload signs out
  editing: null, // { permit, untilMillis }
  edit: null, // the edit whose dialog is open
  paused: false,
  revision: 0, // grows when all views must load again
  announcement: '',
};

const subscribers = new Set();
let clockOffsetMillis = 0;

export function update(changes) {
  Object.assign(shared, changes);
  subscribers.forEach((notify) => notify());
}

export function useShared() {
  const [, notify] = useReducer((count) => count + 1, 0);
  useEffect(() => {
    subscribers.add(notify);
    notify(); // an update may have come between the rendering and this effect
    return () => subscribers.delete(notify);
  }, []);
  return shared;
}

/** The time of the server, so that a wrong clock in the browser does no harm. */
export const now = () => Date.now() + clockOffsetMillis;

export function queryOf(parameters) {
  const given = Object.entries(parameters).filter(([, value]) => (value ?? '') !== '');
  return given.length === 0 ? '' : '?' + new URLSearchParams(given).toString().replaceAll('%2F', '/');
}

/** Resolves to { data, problem, pauseMillis }. Never rejects. */
export async function call(method, body) {
  const headers = {
    ...(shared.authorization && { Authorization: shared.authorization }),
    ...(shared.editing && { 'Quorate-Permit': shared.editing.permit }),
  };
  const options = body
    ? { method: 'POST', headers: { ...headers, 'Content-Type': 'application/json' }, body: JSON.stringify(body) }
    : { headers };
  try {
    const response = await fetch('console/api/' + method, options);
    const type = response.headers.get('Content-Type');
    if (type === 'application/problem+json') return { problem: (await response.json()).detail };
    if (type !== 'application/json') {
      return { problem: (await response.text()) || `The server answered with ${response.status}.` };
    }
    const result = await response.json();
    if (method.startsWith('v1/')) return { data: result };
    clockOffsetMillis = result.nowMillis - Date.now();
    return result;
  } catch {
    return { problem: 'This server does not answer. Every other server has the same console.' };
  }
}

/**
 * Calls a method again and again while the page is visible. After a problem, the last data stays.
 * With everyMillis = 0, it calls the method once.
 */
export function useApi(method, parameters = {}, everyMillis = 2000) {
  const { revision } = useShared();
  const address = method + queryOf(parameters);
  const [state, setState] = useState({});
  useEffect(() => {
    let timer;
    let ended = false;
    async function load(isFirst) {
      const wanted = isFirst || !(shared.paused || document.hidden || document.querySelector(IN_USE));
      const { data, problem, pauseMillis = 0 } = wanted ? await call(address) : {};
      if (ended) return;
      if (wanted) {
        setState((last) => ({ address, problem, data: data ?? (last.address === address ? last.data : null) }));
      }
      if (everyMillis > 0) {
        timer = setTimeout(load, Math.max(everyMillis, Math.min(pauseMillis, PAUSE_MILLIS_MAX)));
      }
    }
    load(true);
    return () => {
      ended = true;
      clearTimeout(timer);
    };
  }, [address, revision]);
  return state.address === address ? state : {};
}

export const toBase64 = (text) =>
  btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(''));

export const fromBase64 = (base64) =>
  new TextDecoder('utf-8', { ignoreBOM: true }).decode(Uint8Array.from(atob(base64), (c) => c.charCodeAt(0)));
