// Finds a bad argument in the call that passes it. The servers check the remaining rules.
import { inspect, types } from 'node:util';

type Rule = (name: string, value: unknown) => void;

export const WEEK_MS = 604_800_000;

function rule(expected: string, holds: (value: unknown) => boolean, Kind = TypeError): Rule {
  return (name, value) => {
    if (!holds(value)) throw new Kind(`Expected ${expected} as ${name}, found ${inspect(value)}.`);
  };
}

export const matching = (pattern: RegExp, expected: string) =>
  rule(expected, (value) => typeof value === 'string' && pattern.test(value));

export const between = (least: number, most: number) =>
  rule(`a number from ${least} to ${most}`, (it) => typeof it === 'number' && it >= least && it <= most, RangeError);

export const integer =
  (least: number, most: number): Rule =>
  (name, value) => {
    between(least, most)(name, value);
    rule('an integer', Number.isInteger, RangeError)(name, value);
  };

export const date = rule('a valid Date', (value) => types.isDate(value) && !Number.isNaN(+value));
export const anything: Rule = () => {};
export const string = matching(/^/, 'a string');
export const text = matching(/./s, 'a string that is not empty');
export const path = matching(/^(\/(?!\.\.?(\/|$))[^/\p{Cc}]+)+$/u, 'an absolute path such as /billing/locks');
export const segment = matching(/^[^/\p{Cc}]{1,255}$/u, '1 to 255 characters without a slash');
export const callback = rule('a function', (value) => typeof value === 'function');
export const signal = rule('an AbortSignal', (value) => value instanceof AbortSignal);
export const array = rule('an array', Array.isArray);
export const object = rule('a plain object', (value) => Object.prototype.toString.call(value) === '[object Object]');

export const strings: Rule = (name, value) => {
  object(name, value);
  for (const [key, each] of Object.entries(value as object)) string(`${name}.${key}`, each);
};

/** Also refuses unknown names, so that a typo cannot remove a timeout. */
export function options<T extends object>(given: T, rules: Record<keyof T, Rule>): void {
  object('the options', given);
  for (const [name, value] of Object.entries(given)) {
    rule(`one of ${Object.keys(rules).join(', ')}`, () => Object.hasOwn(rules, name))('an option', name);
    if (value !== undefined) rules[name as keyof T](name, value);
  }
}
