import { expect, it } from 'vitest'
import { commandHint, commandHintForAnyFolder, invocationNote } from '../../../../src/util/io/command-hint.ts'

const top = 'splitbrain top --lab 4711'
const from = (script: string, folder = '/home/ann'): string => commandHint(top, { script, folder, path: '/usr/bin:/usr/local/bin' })

it('a command hint matches how this process was started', () => {
  expect(from('/usr/local/bin/splitbrain')).toBe(top)
  expect(from('/home/ann/clone/bin/splitbrain.js', '/home/ann/clone')).toBe('node bin/splitbrain.js top --lab 4711')
})

it('a hint names npx only inside the project that has installed the package', () => {
  const installed = '/home/ann/work/node_modules/.bin/splitbrain'
  for (const folder of ['/home/ann/work', '/home/ann/work/labs']) expect(from(installed, folder)).toBe(`npx ${top}`)
  for (const folder of ['/home/ann', '/home/ann/work-2']) expect(from(installed, folder)).toMatch(/^node /)
  expect(from('/home/ann/.npm/_npx/1f/node_modules/.bin/splitbrain')).toBe(`node .npm/_npx/1f/node_modules/.bin/${top}`)
})

it('a clone in another folder is given by its shortest path, shell-quoted', () => {
  expect(from('/opt/lab/bin/splitbrain.js', '/home/ann/a/b/c')).toBe('node /opt/lab/bin/splitbrain.js top --lab 4711')
  expect(from("/home/ann/my lab's/bin/splitbrain.js")).toBe("node 'my lab'\\''s/bin/splitbrain.js' top --lab 4711")
})

it('a hint for another terminal works from any folder, and uses the short form when that works', () => {
  const path = '/usr/local/bin:/home/ann/work/node_modules/.bin'
  const elsewhere = (script: string): string => commandHintForAnyFolder(top, { script, folder: '/home/ann/clone', path })
  expect(elsewhere('/home/ann/clone/bin/splitbrain.js')).toBe('node /home/ann/clone/bin/splitbrain.js top --lab 4711')
  expect(elsewhere('/usr/local/bin/splitbrain')).toBe(top)
  expect(elsewhere('/home/ann/.npm/_npx/1f/node_modules/.bin/splitbrain')).toMatch(/^node /)
  expect(elsewhere('/home/ann/work/node_modules/.bin/splitbrain')).toBe('node /home/ann/work/node_modules/.bin/splitbrain top --lab 4711')
})

it('a hint is unchanged when the package is used as a library or the text is not a command', () => {
  expect(from('/home/ann/test.js')).toBe(top)
  expect(commandHint('run splitbrain top')).toBe('run splitbrain top')
})

it('a note below examples gives the local invocation when splitbrain is not a command', () => {
  const here = (script: string): string => invocationNote({ script, folder: '/home/ann/clone', path: '/usr/local/bin' })
  expect(here('/home/ann/clone/bin/splitbrain.js')).toBe('\nHere you type node bin/splitbrain.js instead of splitbrain.')
  expect(here('/usr/local/bin/splitbrain')).toBe('')
})
