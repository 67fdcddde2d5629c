/** Tests that every relative link and anchor in Markdown, and every path of a page in any file, leads somewhere. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'

const files = ['bin', 'docs', 'examples', 'exercises', 'labs', 'src', 'test']
  .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)))
  .filter(
    (file) =>
      /\.(md|tsx?|[cm]?js|ya?ml|txt|py)$/.test(file) && !/\/(fixtures|node_modules)\//.test(file) && file !== 'test/docs/links.test.ts',
  )
  .concat('README.md', 'CONTRIBUTING.md')

const withoutBlocks = (markdown: string): string => markdown.replace(/^(`{3,}).*\n[\s\S]*?^\1$/gm, '')

/** The anchors that GitHub and GitLab give to the headings. */
function anchorsOf(file: string): string[] {
  const headings = [...withoutBlocks(readFileSync(file, 'utf8')).matchAll(/^#+ (.+)$/gm)]
  return headings.map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  )
}

function brokenTargets(file: string, content: string): string[] {
  const prose = file.endsWith('.md') ? withoutBlocks(content).replace(/`[^`\n]+`/g, '') : ''
  const links = [...prose.matchAll(/\]\(([^):\s]+)\)/g)].map(([, link = '']) =>
    link.startsWith('#') ? file + link : join(dirname(file), link),
  )
  const paths = content.match(/(?<![\w/.-])docs\/[\w/-]+\.(?:md|txt|svg)(?:#[\w-]+)?/g) ?? []
  return [...new Set([...links, ...paths])].filter((target) => {
    const [path = '', anchor] = target.split('#')
    return !existsSync(path) || (anchor !== undefined && !anchorsOf(path).includes(anchor))
  })
}

test('every link and every path of a page resolves', () => {
  expect(files.flatMap((file) => brokenTargets(file, readFileSync(file, 'utf8')).map((target) => `${file}: ${target}`))).toEqual([])
})

test('a missing page, anchor or path is found', () => {
  const page = '[a](gone.md) [b](../README.md#gone) [c](../README.md#modes) `docs/old.md`'
  expect(brokenTargets('docs/README.md', page)).toEqual(['docs/gone.md', 'README.md#gone', 'docs/old.md'])
})

test('the index links to every page', () => {
  const index = readFileSync('docs/README.md', 'utf8')
  const pages = files.filter((file) => /^docs\/.+\/.+\.md$/.test(file))
  expect(pages.filter((file) => !index.includes(`](${file.slice('docs/'.length)})`))).toEqual([])
})
