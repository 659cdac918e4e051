import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, test } from 'node:test';
import { deadLinks } from './links.mjs';
import { navigation } from './navigation.mjs';
import { OPENAPI, Pages } from './pages.mjs';

beforeEach(() => process.chdir(fs.mkdtempSync(path.join(os.tmpdir(), 'quorate-site'))));
afterEach(() => fs.rmSync(process.cwd(), { recursive: true }));

function write(files) {
  for (const [file, content] of Object.entries(files)) {
    fs.mkdirSync(path.dirname(file), { recursive: true });
    fs.writeFileSync(file, content);
  }
}

function pagesOf(files) {
  write({ [OPENAPI]: '{"info": {}, "paths": {}}', 'docs/http-api.md': '', ...files });
  return new Pages('out');
}

test('each kind of dead link is reported, and no other link', () => {
  const dead = ['/missing.html', '../index.html#missing', '/#missing', '#missing', '/docs', 'picture.svg#part'];
  const alive = ['/', '../index.html#top', '#%3Cinit%3E()', 'picture.svg', 'https://example.org/missing#missing'];
  write({
    'index.html': '<h1 id="top">A link in text: href="/missing"</h1><img src="missing.png">',
    'docs/picture.svg': '',
    'docs/page.html': `<h1 id="&lt;init&gt;()"></h1>${[...dead, ...alive]
      .map((link) => `<a href="${link}"></a>`)
      .join('')}`,
  });

  assert.deepEqual(
    deadLinks('.')
      .map((message) => message.match(/to (.*), which/)[1])
      .sort(),
    [...dead, 'missing.png'].sort(),
  );
});

test('a link to a missing file is a problem, except in code', () => {
  const pages = pagesOf({ 'README.md': '[`a`](gone.md) `[b](b.md)`\n\n```\n[c](c.md)\n```\n' });

  assert.deepEqual(pages.problems, ['README.md links to gone.md, which does not exist.']);
});

test('a linked source file becomes a page', () => {
  pagesOf({ 'README.md': '[The client](samples/client.py)', 'samples/client.py': 'print(1)\n' });

  assert.equal(fs.readFileSync('out/index.md', 'utf8'), '[The client](/source/samples/client.py.md)');
  assert.match(fs.readFileSync('out/source/samples/client.py.md', 'utf8'), /```python\nprint\(1\)\n```/);
});

test('a page that the navigation misses is a problem', () => {
  const pages = pagesOf({ 'README.md': '', 'docs/README.md': '## Start\n* [HTTP](http-api.md)\n', 'docs/lost.md': '' });

  assert.deepEqual(navigation(pages)[0].items, [{ text: 'HTTP', link: '/docs/http-api.md' }]);
  assert.deepEqual(pages.problems, ['Expected a link to docs/lost.md in docs/README.md, but found none.']);
});
