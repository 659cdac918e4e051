import fs from 'node:fs';
import path from 'node:path';

export const OPENAPI = 'recipes/http/src/main/resources/io/quorate/server/http/openapi.json';

/** Matches a code block, a code span, or the target of a link, which is the only group. */
const LINK = /^ *```[\s\S]*?^ *```|`[^`\n]*`|(?<=]\()([^)\s]+)(?=\))/gm;
const LANGUAGES = {
  java: 'java',
  json: 'json',
  mjs: 'js',
  proto: 'proto',
  py: 'python',
  sh: 'sh',
  xml: 'xml',
  yaml: 'yaml',
};

/** Writes the sources of the site: the README, and every file of the repository that its links lead to. */
export class Pages {
  /** The reasons why the build must fail. */
  problems = [];
  #directory;
  #written = new Set();

  constructor(directory) {
    this.#directory = directory;
    fs.rmSync(directory, { recursive: true, force: true });
    this.address('.', 'README.md');
    this.address('.', OPENAPI);
  }

  /** Returns the address on the site for a link in the file `from`, and adds the link's target to the site. */
  address(from, link) {
    if (/^(\w+:|#)/.test(link)) {
      return link;
    }
    const [relative, anchor] = link.split('#');
    const file = path.join(path.dirname(from), relative).replace(/\/$/, '');
    if (!fs.existsSync(file)) {
      this.problems.push(`${from} links to ${link}, which does not exist.`);
      return link;
    }
    const [page, content] = this.#page(file);
    if (!this.#written.has(page)) {
      this.#written.add(page);
      fs.mkdirSync(path.dirname(`${this.#directory}/${page}`), { recursive: true });
      fs.writeFileSync(`${this.#directory}/${page}`, content());
    }
    return `/${page.replace(/(?<=^|\/)index\.md$/, '')}${anchor ? `#${anchor}` : ''}`;
  }

  /** Returns the path of a file on the site, and a function that makes its content. */
  #page(file) {
    const linked = (markdown, from = file) =>
      markdown.replace(LINK, (match, link) => (link ? this.address(from, link) : match));
    if (file === OPENAPI) {
      return ['docs/http-reference.md', () => operations(JSON.parse(read(file)))];
    } else if (file.endsWith('.md')) {
      return [file.replace(/README\.md$/, 'index.md'), () => linked(read(file))];
    } else if (/\.(png|svg)$/.test(file)) {
      return [file, () => fs.readFileSync(file)];
    } else if (fs.statSync(file).isDirectory()) {
      return [`source/${file}/index.md`, () => linked(listing(file), `${file}/index.md`)];
    }
    return [`source/${file}.md`, () => source(file)];
  }
}

function read(file) {
  return fs.readFileSync(file, 'utf8');
}

function source(file) {
  const language = LANGUAGES[path.extname(file).slice(1)] ?? 'text';
  const fence = '`'.repeat(5);
  const settings = '---\nsearch: false\naside: false\n---';
  return `${settings}\n# ${path.basename(file)}\n\n\`${file}\`\n\n${fence}${language}\n${read(file)}${fence}\n`;
}

function listing(directory) {
  const names = fs.readdirSync(directory).filter((name) => !/^(\.|target$|__pycache__$)/.test(name));
  return `# ${directory}\n\n${names.map((name) => `* [${title(`${directory}/${name}`)}](${name})\n`).join('')}`;
}

/** Returns the first heading of a page, or the name of another file. */
export function title(file) {
  return file.endsWith('.md') ? /^# (.*)/.exec(read(file))[1] : path.basename(file);
}

/** Lists the operations for the site's search. Redoc shows their details, and creates its anchors in the browser. */
function operations({ info, paths }) {
  const sections = new Map();
  for (const [endpoint, methods] of Object.entries(paths)) {
    for (const [
      method,
      {
        tags: [tag],
        operationId,
        summary,
      },
    ] of Object.entries(methods)) {
      const link = `<a href="/openapi/?tag/${tag}/operation/${operationId}" target="_self">Request and response</a>`;
      sections.set(
        tag,
        `${sections.get(tag) ?? `## ${tag}\n\n`}### ${method.toUpperCase()} ${endpoint}\n\n${summary} ${link}\n\n`,
      );
    }
  }
  return `# HTTP reference

${info.description}
Begin with the [guide](http-api.md), or download <a href="/openapi/openapi.json" download>openapi.json</a>.

${[...sections.values()].join('')}`;
}
