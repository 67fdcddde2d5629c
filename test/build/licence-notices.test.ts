import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { licenceNotices } from '../../src/build/licence-notices.mjs'

let project: string
beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), 'notices-'))
})
afterEach(() => rmSync(project, { recursive: true }))

function install(folder: string, files: Record<string, string>, about = {}): void {
  const manifest = JSON.stringify({ name: folder.split('/').at(-1), version: '1.0.0', license: 'MIT', author: 'Packer', ...about })
  for (const [name, text] of Object.entries({ 'package.json': manifest, 'index.js': '', ...files })) {
    const file = join(project, 'node_modules', folder, name)
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, text)
  }
}

const noticesOf = (...files: string[]): string => licenceNotices(files.map((file) => join(project, 'node_modules', file)))
const namesIn = (notices: string) => notices.match(/^\S+(?= 1\.0\.0)/gm)

it.each(['MIT-LICENSE.txt', 'NOTICE', 'ThirdPartyNoticeText.txt', 'THIRD_PARTY_LICENSES'])('ships the file %s, and no code', (name) => {
  install('a', { [name]: 'the terms', 'notice.js': 'some code' })
  expect(noticesOf('a/index.js')).toContain('the terms')
  expect(noticesOf('a/index.js')).not.toContain('some code')
})

it.each([
  '/**\n * Copyright (c) Ada\n * her terms\n */',
  'f()\n  // Copyright 2020 Ada\r\n  // her terms',
  'f();/*! (c) 2020 Ada, her terms */',
])('keeps the comment of a further holder once: %j', (source) => {
  install('a', { LICENSE: 'Copyright Bob', 'index.js': source, 'b.js': source, 'c.js': '// Copyright Bob\nf("Copyright Eve")' })
  expect(noticesOf('a/index.js', 'a/b.js', 'a/c.js').match(/Bob|Ada|her terms|Eve/g)).toEqual(['Bob', 'Ada', 'her terms'])
})

it.each([
  [{ 'index.js': '/* Copyright (c) Ada */' }, 'Ada'],
  [{ 'README.md': '## License\n\nCopyright (c) Bob' }, 'Bob'],
  [{}, 'Packer'],
])('finds the holder of a package without a licence file in %j', (files, holder) => {
  install('a', files)
  expect(noticesOf('a/index.js')).toContain(`MIT License\n\nCopyright (c) ${holder}\n\nPermission`)
})

it('refuses a package whose terms it does not have', () => {
  install('a', { NOTICE: 'no terms' }, { license: 'Apache-2.0' })
  expect(() => noticesOf('a/index.js')).toThrow('a has no licence file')
})

it('lists the dependencies inside a prebuilt file, and theirs', () => {
  install('a', { 'dist/a.js': 'require("imported")' }, { dependencies: { b: '1', imported: '1' } })
  install('a/node_modules/b', {}, { dependencies: { c: '1' } })
  install('c', {}, { dependencies: { a: '1' } })
  install('imported', {})
  expect(namesIn(noticesOf('a/dist/a.js'))).toEqual(['a', 'b', 'c'])
  expect(namesIn(noticesOf('a/index.js'))).toEqual(['a'])
})

it('lists a version that is installed twice only once', () => {
  install('a', {})
  install('b/node_modules/a', { 'index.js': '// Copyright Ada' })
  expect(namesIn(noticesOf('a/index.js', 'b/node_modules/a/index.js'))).toEqual(['a'])
})
