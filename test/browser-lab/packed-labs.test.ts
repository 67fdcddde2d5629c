import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { expect, it } from 'vitest'
import { packLabs } from '../../src/browser-lab/pack/packed-labs.ts'

const lab = (settings: string, block: string, role = ''): string => `---\n${settings}\n---\n# A lab\n\`\`\`lab ${role}\n${block}\n\`\`\`\n`
const PLAIN = lab('mode: raft', '> put a 1')

async function pack(files: Record<string, string>, ...others: string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-pack-'))
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  const notes: string[] = []
  return { ...(await packLabs([folder, ...others], (text) => notes.push(text))), notes, folder }
}

it('gives each lab a name of its own that a link can carry, and no part of its absolute path', async () => {
  const { lessons, content, folder } = await pack(
    { 'week 1/größe (1).md': PLAIN, 'week 1/größe 1.md': PLAIN, 'z.md': PLAIN },
    'smoke',
    'smoke',
  )
  expect(lessons).toEqual(['week-1/größe-1', 'week-1/größe-1-2', 'z', 'smoke'])
  expect(content.firstLesson).toBe(lessons[0])
  expect(JSON.stringify(content)).not.toContain(basename(folder))
})

it('leaves out each lab that cannot run in a browser', async () => {
  const { lessons, leftOut } = await pack({
    'fine.md': PLAIN,
    'large.md': lab('mode: raft\nnodes: 17', '> put a 1'),
    'long.md': lab('mode: raft\nlimit: 3h', '> wait 2h'),
    'real.md': lab('mode: etcd', '> put a 1'),
    'report.md': lab('mode: raft', '> report'),
  })
  expect(lessons).toEqual(['fine'])
  expect(leftOut.map(({ file }) => basename(file))).toEqual(['large.md', 'long.md', 'real.md', 'report.md'])
})

it('warns of a show: comment that names no part of the page', async () => {
  const showing = (parts: string): string => `${PLAIN}\nLook. <!-- show: ${parts} -->\n`
  const { notes } = await pack({ 'right.md': showing('Data, terms'), 'empty.md': showing(''), 'wrong.md': showing('data time-bar') })
  expect(notes).toEqual([expect.stringMatching(/wrong\.md:9: .*"time-bar"/)])
})

it('warns of a misspelt comment, of an only: word that is no id or variable, and of an at: that names no earlier step', async () => {
  const later = '\nThen.\n```lab\n> let first = leader\n> kill n2\n```\n'
  const directed = (comment: string): string => `${PLAIN}\nLook. <!-- ${comment} -->\n\n## Later${later}`
  const { notes } = await pack({
    'ids.md': directed('only: n1, c0 $first'),
    'earlier.md': directed('at: put'),
    'note.md': directed('todo: more'),
    'panel.md': directed('panel: none'),
    'role.md': directed('only: leader'),
    'too-early.md': directed('at: kill n2'),
    'variable.md': directed('only: $frist'),
  })
  expect(notes.map((note) => /([\w-]+)\.md:9: /.exec(note)?.[1])).toEqual(['panel', 'role', 'too-early', 'variable'])
})
