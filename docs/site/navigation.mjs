import fs from 'node:fs';
import { title } from './pages.mjs';

const CONTENTS = 'docs/README.md';

/**
 * Returns the sidebar: a section for each heading of docs/README.md. A link to a directory stands for all its pages.
 * Reports the pages that no section lists.
 */
export function navigation(pages) {
  const listed = new Set();
  function item(text, target) {
    listed.add(target);
    const link = pages.address(CONTENTS, target);
    if (!target.endsWith('/')) {
      return { text, link };
    }
    const items = fs.readdirSync(`docs/${target}`).map((name) => item(title(`docs/${target}${name}`), target + name));
    return { text, link, items, collapsed: true };
  }

  const sections = [];
  for (const line of fs.readFileSync(CONTENTS, 'utf8').split('\n')) {
    const [, indent, text, target] = /^( *)\* \[(.+?)]\((.+?)\)/.exec(line) ?? [];
    if (line.startsWith('## ')) {
      sections.push({ text: line.slice(3), collapsed: sections.length > 2, items: [] });
    } else if (target) {
      const parent = indent ? sections.at(-1).items.at(-1) : sections.at(-1);
      parent.items ??= [];
      parent.items.push(item(text, target));
    }
  }
  for (const file of fs.readdirSync('docs', { recursive: true })) {
    if (file.endsWith('.md') && file !== 'README.md' && !file.startsWith('site/') && !listed.has(file)) {
      pages.problems.push(`Expected a link to docs/${file} in ${CONTENTS}, but found none.`);
    }
  }
  return sections;
}
