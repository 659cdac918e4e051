import sidebar from './sidebar.json';

// Most readers search for a task, so the internals come last. VitePress sends the function to the browser as text.
const internals = sidebar
  .at(-1)
  .items.flatMap((item) => [item, ...(item.items ?? [])])
  .map(({ link }) => link.replace(/md$/, 'html'));
const lastPages = JSON.stringify([...internals, '/CHANGELOG']);
const boostDocument = new Function('id', `return ${lastPages}.some((page) => id.startsWith(page)) ? 0.1 : 1`);

export default {
  title: 'Quorate',
  description: 'Distributed locks, leader election, configuration and service discovery',
  outDir: '../../../target/site',
  head: [['link', { rel: 'icon', href: '/icon.svg' }]],
  srcExclude: ['public/**'],
  ignoreDeadLinks: 'localhostLinks',
  // The search index is one large file, which loads when a reader searches.
  vite: { build: { chunkSizeWarningLimit: 4096 } },
  markdown: {
    // The pages must look the same in a checkout: GitHub's anchors, and no special meaning for braces.
    anchor: {
      slugify: (heading) =>
        heading
          .toLowerCase()
          .replace(/[^\p{L}\p{N}_ -]/gu, '')
          .replaceAll(' ', '-'),
    },
    attrs: { disable: true },
    languageAlias: { haproxy: 'nginx' },
    config(markdown) {
      const code = markdown.renderer.rules.code_inline;
      markdown.renderer.rules.code_inline = (...token) => code(...token).replace('<code', '<code v-pre');
    },
  },
  themeConfig: {
    logo: '/icon.svg',
    nav: [
      { text: 'Contents', link: '/docs/' },
      { text: 'Javadoc', link: '/javadoc/index.html', target: '_self' },
      { text: 'HTTP reference', link: '/docs/http-reference' },
    ],
    sidebar,
    search: {
      provider: 'local',
      options: { detailedView: true, miniSearch: { searchOptions: { combineWith: 'AND', boostDocument } } },
    },
  },
};
