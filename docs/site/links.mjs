import fs from 'node:fs';
import path from 'node:path';

/** Returns a message for each link within a generated site whose file or anchor is missing. */
export function deadLinks(site) {
  const files = new Set(
    fs.readdirSync(site, { recursive: true }).filter((file) => fs.statSync(path.join(site, file)).isFile()),
  );
  const pages = new Map();
  for (const file of [...files].filter((name) => name.endsWith('.html'))) {
    // Generators quote each attribute and escape the bracket in text, so patterns can find the tags.
    const tags =
      fs
        .readFileSync(path.join(site, file), 'utf8')
        .match(/<[a-z][^>]*>/g)
        ?.join('') ?? '';
    const values = (pattern) => [...tags.matchAll(pattern)].map(([, value]) => decodeEntities(value));
    pages.set(file, {
      anchors: new Set(values(/\sid="([^"]*)"/g)),
      links: new Set(values(/\s(?:href|src)="([^"]*)"/g)),
    });
  }
  const dead = [];
  for (const [file, { links }] of pages) {
    for (const link of links) {
      const url = new URL(link, `file:///${file}`);
      const target = decodeURIComponent(url.pathname.replace(/\/$/, '/index.html').slice(1));
      const anchor = decodeURIComponent(url.hash.slice(1));
      if (url.protocol === 'file:' && (!files.has(target) || (anchor && !pages.get(target)?.anchors.has(anchor)))) {
        dead.push(`${file} links to ${link}, which does not exist.`);
      }
    }
  }
  return dead;
}

function decodeEntities(html) {
  return html.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&');
}
