// The search box: a combobox that finds recipes, clients and znodes.
import { useApi } from './api.js';
import { Icon, RECIPES, count, html, to, toRecipe } from './parts.js';

const { useEffect, useRef, useState } = preactHooks;

const TYPING_MILLIS = 200;

function optionsOf({ recipes, clients, znodes }, applications = []) {
  return [
    ...applications.map(({ name }) => ({
      icon: 'applications',
      text: name,
      where: 'Applications',
      href: to('application', { name }),
    })),
    ...recipes.map(({ kind, path }) => ({
      icon: RECIPES[kind].list,
      text: path,
      where: RECIPES[kind].title,
      href: toRecipe(kind, path),
    })),
    ...clients.map(({ name, session, sessions }) => ({
      icon: 'clients',
      text: name || session,
      where: sessions === 1 ? 'Clients' : `Clients, ${count(sessions, 'session')}`,
      href: to('client', { id: session }),
    })),
    ...znodes.map(({ path }) => ({ icon: 'tree', text: path, where: 'Tree', href: to('tree', { path }) })),
  ];
}

function Marked({ text, wanted }) {
  const at = text.toLowerCase().indexOf(wanted.toLowerCase());
  return at < 0
    ? text
    : html`${text.slice(0, at)}<strong>${text.slice(at, at + wanted.length)}</strong>${text.slice(at + wanted.length)}`;
}

export function SearchBox() {
  const input = useRef();
  const [text, setText] = useState('');
  const [q, setQ] = useState('');
  const [active, setActive] = useState(0);
  const [focused, setFocused] = useState(false);
  const result = useApi(q ? 'search' : null, { q }, 0);
  const named = useApi(q ? 'applications' : null, { q }, 0);
  const { data, problem } = q === text.trim() && (named.data || named.problem) ? result : {};
  const options = data ? optionsOf(data, named.data?.applications) : [];
  const isOpen = focused && text.trim() !== '';

  useEffect(() => {
    setActive(0);
    const timer = setTimeout(setQ, TYPING_MILLIS, text.trim());
    return () => clearTimeout(timer);
  }, [text]);
  useEffect(() => document.getElementById(`match-${active}`)?.scrollIntoView({ block: 'nearest' }), [active]);
  useEffect(() => {
    function shortcut(event) {
      if (
        event.key === '/' &&
        !event.ctrlKey &&
        !event.metaKey &&
        !event.target.closest('input, textarea, select, dialog')
      ) {
        event.preventDefault();
        input.current.focus();
      }
    }
    addEventListener('keydown', shortcut);
    return () => removeEventListener('keydown', shortcut);
  }, []);

  function open({ href }) {
    location.hash = href;
    setText('');
    document.querySelector('main').focus({ preventScroll: true });
  }

  function press(event) {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step && options.length > 0) setActive((active + step + options.length) % options.length);
    else if (event.key === 'Enter' && options[active]) open(options[active]);
    else if (event.key === 'Escape') text ? setText('') : input.current.blur();
    else return;
    event.preventDefault();
  }

  const status =
    problem ??
    (!data
      ? 'Loading…'
      : data.gaps.length > 0
        ? `This search is incomplete. ${data.gaps.join(' ')}`
        : options.length === 0
          ? 'Nothing matches.'
          : `${count(options.length, 'result')}.`);
  return html`<div class="search" role="search">
    <${Icon} name="search" />
    <input ref=${input} role="combobox" aria-label="Search applications, paths and clients"
      placeholder="Search applications, paths and clients"
      aria-keyshortcuts="/" aria-autocomplete="list" aria-controls="matches"
      aria-expanded=${isOpen && options.length > 0}
      aria-activedescendant=${isOpen && options[active] ? `match-${active}` : undefined}
      autocomplete="off" spellcheck=${false} maxlength="256" value=${text}
      onInput=${(event) => setText(event.target.value)}
      onKeyDown=${press} onFocus=${() => setFocused(true)} onBlur=${() => setFocused(false)} />
    <kbd aria-hidden="true">/</kbd>
    <div class="matches" hidden=${!isOpen} onMouseDown=${(event) => event.preventDefault()}>
      <ul id="matches" role="listbox" aria-label="Results" hidden=${options.length === 0}>
        ${options.map(
          (option, index) => html`<li id=${`match-${index}`} role="option" aria-selected=${index === active}
            onClick=${() => open(option)}>
          <${Icon} name=${option.icon} />
          <span class="path"><${Marked} text=${option.text} wanted=${q} /></span> <span class="note">
            ${option.where}
          </span>
        </li>`,
        )}
      </ul>
      <p class="note" role="status">${isOpen && status}</p>
    </div>
  </div>`;
}
