import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { linkOf } from '../../src/browser-lab/run/link.ts'
import { findLinks } from '../../src/marking/submissions/link-finder.ts'

const redirectTo = (url) => `https://safe.example/?url=${encodeURIComponent(url)}&data=05`
const surroundings = [
  (url) => `See ${url}.`,
  (url) => `<${url}>\r\n`,
  (url) => `**[${url}](${url})**`,
  (url) => `'${url}&view=picture',${url}`,
  (url) => `<a href="${url.replaceAll('&', '&amp;')}">mine</a>`,
  (url) => url.replaceAll('&', '&#38;'),
  (url) => url.replace(/[&_*]/g, '\\$&'),
  (url) => url.replace('#', '%23'),
  (url) => `<a href="${redirectTo(url).replaceAll('&', '&amp;')}">${url}</a>`,
  (url) => redirectTo(redirectTo(url)),
]

it('finds any link exactly once, whatever surrounds it', async () => {
  const text = fc.oneof(fc.string(), fc.string({ unit: 'grapheme' }))
  const property = fc.property(text, fc.array(text), fc.constantFrom(...surroundings), (lesson, lines, surround) => {
    const inputs = lines.map((line) => ({ type: 'do' as const, atMs: 0, line }))
    const link = linkOf({ setup: { lesson }, inputs, untilMs: 20, origin: { build: '1', hash: '0123456789abcdef' } })
    expect(findLinks(surround(`https://example.org/lab.html#${link}`))).toEqual([link])
  })
  await fc.assert(property, { numRuns: 300 })
})

it('leaves a command alone that looks like an encoded link', () => {
  const link = 'lesson=a&do=0:put+x+%23lesson%3Db&hash=0123456789abcdef'
  expect([findLinks(`x#${link}`), findLinks(`x%23${link}`), findLinks(redirectTo(`x#${link}`))]).toEqual([[link], [link], [link]])
})

it('ends a link without a run before the punctuation', () => {
  expect(findLinks('[a](x#lesson=a/b), x#mode=raft. x#top')).toEqual(['lesson=a/b', 'mode=raft'])
})
