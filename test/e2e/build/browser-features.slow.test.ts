/** Holds all that the page and the reports bundle, with its libraries, to the browsers of `src/util/oldest-browsers.json`. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { PAGE_STYLES } from '../../../src/report/page/styles.ts'
import { ROOT } from '../built-cli-runner.ts'
import { newFeaturesOfScript, newFeaturesOfStyle } from './browser-features.ts'

const built = (name) => readFileSync(join(ROOT, 'dist', name))
const shell = JSON.parse(gunzipSync(built('page-shell.json.gz')))
const viewer = String(gunzipSync(Buffer.from(JSON.parse(built('run-viewer.json')).base64, 'base64')))

/** Each script, and the newer features that it may name, by the reason why they do no harm. */
const SCRIPTS = {
  "the page's worker": [
    String(gunzipSync(built('page-worker.js.gz'))),
    {
      'runtime/polyfills.ts adds them':
        '.getOrInsert .getOrInsertComputed AsyncDisposableStack SuppressedError Symbol.asyncDispose Symbol.dispose',
      '@noble/hashes tests for them': '.toHex Uint8Array.fromHex',
      'core-js and fflate test for it, and Ink does not use that part of stack-utils': 'Error.captureStackTrace',
      'it is only read and set': 'Error.stackTraceLimit',
    },
  ],
  "the page's script": [
    shell.script,
    {
      'xterm.js tests for them': '.cancelIdleCallback .requestIdleCallback cancelIdleCallback requestIdleCallback',
      'xterm.js has its own method of this name': '.dispose',
      'Preact tests for it': '.moveBefore',
    },
  ],
  "the page's first script": [shell.firstScript, { 'it tests for it': 'trustedTypes' }],
  "a report's viewer": [viewer, { 'Preact tests for it': '.moveBefore' }],
  "a report's script": [String(built('page-script.mjs')), {}],
}

test.each(Object.keys(SCRIPTS))('%s needs nothing newer', (name) => {
  const [code, harmless] = SCRIPTS[name]
  expect(newFeaturesOfScript(code)).toEqual(
    Object.values(harmless)
      .flatMap((names) => names.split(' '))
      .sort(),
  )
})

test('the style sheets need nothing newer', () => {
  const ofViewer = JSON.parse(viewer.split('const VIEWER_STYLE=')[1])
  expect([shell.style, ofViewer].flatMap(newFeaturesOfStyle)).toEqual([])
  // The rule opens the sections for printing, which the report's script does too.
  expect(newFeaturesOfStyle(PAGE_STYLES.source)).toEqual(['details-content'])
})

test.each([
  ['new Float16Array(1)', ['Float16Array']],
  ['Error.isError(thrown)', ['Error.isError']],
  ['globalThis.RegExp.escape(text)', ['RegExp.escape']],
  ['bytes.toBase64()', ['.toBase64']],
  ['element.setHTML(text)', ['.setHTML']],
  ['const Temporal = {}; Temporal.now', []],
  ['Promise.try(work); set.union(other); map.values().take(1)', []],
])('%s needs %j', (code, features) => {
  expect(newFeaturesOfScript(code)).toEqual(features)
})

test('a style sheet that needs more is found', () => {
  const style = 'a{color:red;field-sizing:content}b:open{inset:0}c:has(d){top:0}@scope(e){f{top:0}}'
  expect(newFeaturesOfStyle(style)).toEqual(['field-sizing', 'open', 'scope'])
})
