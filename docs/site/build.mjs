// Builds the site in target/site, and checks its links. `samples/bin/dev docs` runs this after the Javadoc.
import fs from 'node:fs';
import { fileURLToPath } from 'node:url';
import { build, serve } from 'vitepress';
import { deadLinks } from './links.mjs';
import { navigation } from './navigation.mjs';
import { OPENAPI, Pages } from './pages.mjs';

process.chdir(fileURLToPath(new URL('../..', import.meta.url)));
// The sources are below this directory, so that VitePress finds node_modules.
const SOURCES = 'docs/site/target';
const SITE = 'target/site';

const pages = new Pages(SOURCES);
const sidebar = navigation(pages);
fail(pages.problems);

fs.cpSync('docs/site/vitepress', `${SOURCES}/.vitepress`, { recursive: true });
fs.writeFileSync(`${SOURCES}/.vitepress/sidebar.json`, JSON.stringify(sidebar));
for (const [from, to] of [
  ['target/reports/apidocs', 'javadoc'],
  ['docs/site/openapi.html', 'openapi/index.html'],
  ['docs/site/node_modules/redoc/bundles/redoc.standalone.js', 'openapi/redoc.js'],
  [OPENAPI, 'openapi/openapi.json'],
  ['core-server/console/src/main/resources/io/quorate/server/console/files/icon.svg', 'icon.svg'],
]) {
  fs.cpSync(from, `${SOURCES}/public/${to}`, { recursive: true });
}
await build(SOURCES);

// The Javadoc of JDK 17 writes a dead anchor into its list of constants.
fail(deadLinks(SITE).filter((problem) => !problem.startsWith('javadoc/constant-values.html links to #')));
console.log(`The site is in ${process.cwd()}/${SITE}.`);

if (process.argv.includes('--serve')) {
  await serve({ root: SOURCES, port: 4173 });
}

function fail(problems) {
  if (problems.length > 0) {
    console.error([...new Set(problems)].join('\n'));
    process.exit(1);
  }
}
