import fs from 'node:fs';

const CONTENTS = 'docs/README.md';

/** Returns the sidebar: a section for each heading of docs/README.md. Reports the pages that no section lists. */
export function navigation(pages) {
  const sections = [];
  const listed = new Set([pages.address(CONTENTS, 'README.md')]);
  for (const line of fs.readFileSync(CONTENTS, 'utf8').split('\n')) {
    const [, indent, text, target] = /^( *)\* \[(.+?)]\((.+?)\)/.exec(line) ?? [];
    if (line.startsWith('## ')) {
      sections.push({ text: line.slice(3), collapsed: sections.length > 2, items: [] });
    } else if (target) {
      const { items } = sections.at(-1);
      const link = pages.address(CONTENTS, target);
      (indent ? (items.at(-1).items ??= []) : items).push({ text, link });
      listed.add(link);
    }
  }
  for (const file of fs.readdirSync('docs', { recursive: true })) {
    if (file.endsWith('.md') && !/^(adr|site)\//.test(file) && !listed.has(pages.address(CONTENTS, file))) {
      pages.problems.push(`Expected a link to docs/${file} in ${CONTENTS}, but found none.`);
    }
  }
  return sections;
}
