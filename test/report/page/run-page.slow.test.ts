import { beforeAll, describe, expect, it } from 'vitest'
import { MAX_PAGE_BYTES, renderPageWithinLimit } from '../../../src/report/page/render-within-size-limit.ts'
import { LAB, wholeRun } from '../complete-run-fixture.ts'
import { longRun } from '../long-run-fixture.ts'
import { failedBlock, suite } from '../result-fixtures.ts'
import { operation, runFolder, seconds, started } from '../run-folder-builder.ts'
import { type Element, parseXml } from '../xml-validator.ts'

/** Parses the page as XML, after removing the contents of scripts and styles, which are not markup. */
function parsed(page: string): Element {
  return parseXml(page.replace('<!doctype html>\n', '').replace(/(<(script|style)[^>]*>)[\s\S]*?<\/\2>/g, '$1</$2>'))
}

function* elements(element: Element): Generator<Element> {
  yield element
  for (const child of element.children) yield* elements(child)
}

let folder = ''
let page = ''
beforeAll(async () => {
  folder = wholeRun()
  page = await renderPageWithinLimit(folder)
})

describe('the page of a run', () => {
  it('is well formed, with unique ids and no broken internal links', () => {
    const all = [...elements(parsed(page))]
    const ids = all.flatMap(({ attributes }) => attributes.id ?? [])
    expect(ids.filter((id, i) => ids.indexOf(id) !== i)).toEqual([])
    const jumps = all.flatMap(({ attributes }) => (attributes.href?.startsWith('#') === true ? attributes.href.slice(1) : []))
    expect(jumps.length).toBeGreaterThan(6)
    expect(jumps.filter((jump) => !ids.includes(jump))).toEqual([])
  })

  it('keeps a key that looks like a script as text', () => {
    expect(page.match(/<script/g)).toHaveLength(3)
    expect(page).not.toContain('alert(1)</script>')
    expect(page).toContain('&lt;/script&gt;&lt;script&gt;alert(1)')
    expect(page).toContain('\\u003c/script>')
  })

  it('loads no external resource: no src, style sheet, font, import or frame', () => {
    const outside = [...elements(parsed(page))].filter(
      ({ name, attributes }) =>
        ['link', 'img', 'iframe', 'object', 'embed', 'image', 'use', 'base', 'form'].includes(name) ||
        ['src', 'srcset', 'action', 'data', 'poster'].some((one) => one in attributes),
    )
    expect(outside).toEqual([])
    // A library's copyright line may name its author's site, as plain text.
    expect(page.replace(/xmlns="[^"]*"|^Copyright [^<\n]*/gm, '')).not.toMatch(/https?:|@import|url\((?!#)|fetch\(|import\(/)
  })

  it('is byte-identical when rendered again from the same folder', async () => {
    expect(await renderPageWithinLimit(folder)).toBe(page)
  })

  it('states outcome, health, roles and operation results in text, not only by colour', () => {
    for (const words of [
      '✗</span> failed',
      '>healthy<',
      '>leader<',
      'n1 leader from',
      '(ok; asked at',
      'never reaches n3: cut',
      'read old',
    ])
      expect(page).toContain(words)
  })

  it('highlights the operations of a violation in the lanes and in the window', () => {
    const ids = [...elements(parsed(page))].filter(({ attributes }) => attributes.class === 'lit').map(({ attributes }) => attributes.id)
    expect(ids).toEqual(['near-linearizable-A1', 'near-linearizable-A2', 'op-A1', 'op-A2'])
    for (const name of ['A1', 'A2']) expect(page).toMatch(new RegExp(`class="row complete-step is-witness" id="moment-.*>${name}: `))
  })

  it("shows the lab with each block's result, and marks blocks meant for another mode", () => {
    for (const words of [
      'A lesson',
      '<em>prose</em>',
      'What?',
      '<strong>yes</strong>',
      '<code class="typed">put city Oslo</code>',
      'for dynamo',
    ])
      expect(page).toContain(words)
  })

  it('every figure has an accessible name, and scrollable areas are keyboard reachable', () => {
    const all = [...elements(parsed(page))]
    const pictures = all.filter(({ name, attributes }) => name === 'svg' && attributes['aria-hidden'] !== 'true')
    expect(pictures.length).toBeGreaterThan(4)
    expect(pictures.filter(({ attributes }) => attributes['aria-label'] === undefined)).toEqual([])
    expect(all.filter(({ attributes }) => attributes.class === 'scroll' && attributes.tabindex !== '0')).toEqual([])
  })
})

describe('incomplete runs', () => {
  it('the page of a killed run says so, and shows the lab with the block results so far', async () => {
    const killed = runFolder({
      events: [
        started(),
        { time: seconds(1), type: 'block', file: 'a.md', line: 12, heading: 'A lesson', status: 'begun' },
        { time: seconds(1.1), type: 'command', text: 'put city Oslo', author: 'person' },
        {
          time: seconds(1.2),
          type: 'answer',
          command: 'put city Oslo',
          sinceNs: seconds(1.1),
          author: 'person',
          answer: { status: 'ok', text: 'stored', ms: 100 },
        },
      ],
      lab: LAB,
      torn: '{"ti',
    })
    const text = await renderPageWithinLimit(killed)
    expect(() => parsed(text)).not.toThrow()
    for (const words of [
      'run that stopped without a result',
      'splitbrain --mode raft --nodes 3 --seed 7',
      'ok stored',
      '1 line of its files was torn',
    ])
      expect(text).toContain(words)
  })

  it('an empty folder still gives a page', async () => {
    expect(() => parsed('')).toThrow()
    const text = await renderPageWithinLimit(runFolder({}))
    expect(() => parsed(text)).not.toThrow()
  })

  it('counts of one use the singular', async () => {
    const result = { status: 'passed', ...suite({ operations: { ok: 1, fail: 0, info: 0 } }) }
    const events = [started({ nodes: 1 }), { time: seconds(1), type: 'fault', text: 'kill n1' }]
    const text = await renderPageWithinLimit(runFolder({ events, history: operation(0, 1), result }))
    expect(text).toMatch(/1 second, \d nodes?, 1 client, 1 fault;/)
    expect(text).toContain('1 operation answered')
    expect(text).not.toMatch(/\b1 (?:more |older )?(?:seconds|nodes|clients|faults|operations|messages|moments|commands|lines|verdicts)\b/)
  })

  it('a failed command shows what was expected', async () => {
    const text = await renderPageWithinLimit(
      runFolder({ events: [started()], result: { status: 'failed', ...suite({ cases: [{ ...failedBlock, line: 12 }] }) }, lab: LAB }),
    )
    expect(text).toContain('Oslo OR Bergen')
  })
})

describe('a run under load', () => {
  it('fits in a megabyte, keeps the whole violation and notes what is omitted', async () => {
    const text = await renderPageWithinLimit(longRun(2))
    expect(Buffer.byteLength(text)).toBeLessThan(MAX_PAGE_BYTES)
    expect(text).toMatch(/Drawn: \d+ of \d+ messages/)
    expect(text).toMatch(/\d+ more operations were started in this period/)
    expect(text).toMatch(/Not shown: \d+ more moments/)
    for (const id of ['op-A1', 'op-A2']) expect(text).toContain(`id="${id}"`)
    expect(text.match(/complete-step is-witness" id="moment-/g)).toHaveLength(2)
  })

  it('many low-volume clients are drawn as bands when their operations do not fit individually', async () => {
    const history = Array.from({ length: 24 * 240 }, (_, i) =>
      operation(i / 10, i / 10 + 0.05, { client: `l${1 + (i % 24)}`, process: i, key: `k${i % 10}`, value: `v${i}` }),
    )
    const text = await renderPageWithinLimit(runFolder({ events: [started()], history: history.flat() }), 300_000)
    expect(Buffer.byteLength(text)).toBeLessThan(300_000)
    expect(text).toContain('are drawn as one band')
  })
})

describe('page size limit', () => {
  it('a page that cannot shrink below the limit states its size', async () => {
    expect(await renderPageWithinLimit(folder, 5_000)).toMatch(/This page has 0\.\d MB, which is over the size limit/)
  })
})
