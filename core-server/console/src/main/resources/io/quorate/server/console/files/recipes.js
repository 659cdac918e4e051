// The frames that the views of all recipes share.
import { useApi } from './api.js';
import { Empty, Filters, Gaps, Heading, Loaded, RECIPES, RecipeLink, TreeLink, html, to } from './parts.js';

export const pathOf = (recipe) => recipe.path;

export const pathColumn = (heading, kind) => [heading, ({ path }) => html`<${RecipeLink} kind=${kind} path=${path} />`];

/** The child is a function of the listing, and of a text for an empty list if the filter is the cause. */
export function RecipeList({ kind, parameters, defaults, fields = [], children: show }) {
  const { list, title } = RECIPES[kind];
  const result = useApi('recipes', { ...defaults, ...parameters, kind });
  return html`<${Heading} title=${title}>
      <${Filters} view=${list} parameters=${parameters} fields=${[['q', 'Filter by path'], ...fields]} />
    <//>
    <${Loaded} result=${result}>${(data) => html`
      <${Gaps} gaps=${data.gaps} />
      ${show(data, parameters.q && `No path contains “${parameters.q}”.`)}`}<//>`;
}

/** The child is a function of the listing. The badge is one too. */
export function RecipeDetail({ kind, parameters, tools, badge, children: show }) {
  const { list, title } = RECIPES[kind];
  const result = useApi('recipe', { ...parameters, kind });
  return html`<${Heading} title=${parameters.path} isPath parent=${[to(list), title]}
    badge=${result.data && badge?.(result.data)}>
      ${tools}<${TreeLink} path=${parameters.path} />
    <//>
    <${Loaded} result=${result}>${show}<//>`;
}

export const Missing = ({ kind, noun }) => html`<section>
  <${Empty} icon=${RECIPES[kind].list} title=${`There is no ${noun} at this path.`}>
    It was deleted, or you may not read it.
  <//>
</section>`;
