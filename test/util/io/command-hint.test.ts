import { expect, it } from 'vitest'
import { commandHint, commandHintForAnyFolder, invocationNote } from '../../../src/util/io/command-hint.ts'

const top = 'splitbrain top --lab 4711'
const from = (script: string, folder = '/home/ann'): string => commandHint(top, { script, folder, path: '/usr/bin:/usr/local/bin' })

it('what people are told to type is how this process was started', () => {
  expect(from('/usr/local/bin/splitbrain')).toBe(top)
  expect(from('/home/ann/.npm/_npx/1f/node_modules/.bin/splitbrain')).toBe(`npx ${top}`)
  expect(from('/home/ann/clone/bin/splitbrain.js', '/home/ann/clone')).toBe('node bin/splitbrain.js top --lab 4711')
})

it('a clone elsewhere is named by the shortest path, as one word of a shell', () => {
  expect(from('/opt/lab/bin/splitbrain.js', '/home/ann/a/b/c')).toBe('node /opt/lab/bin/splitbrain.js top --lab 4711')
  expect(from("/home/ann/my lab's/bin/splitbrain.js")).toBe("node 'my lab'\\''s/bin/splitbrain.js' top --lab 4711")
})

it('for another terminal it is a command that works from any folder, and short where one does', () => {
  const path = '/usr/local/bin:/home/ann/work/node_modules/.bin'
  const elsewhere = (script: string): string => commandHintForAnyFolder(top, { script, folder: '/home/ann/clone', path })
  expect(elsewhere('/home/ann/clone/bin/splitbrain.js')).toBe('node /home/ann/clone/bin/splitbrain.js top --lab 4711')
  expect(elsewhere('/usr/local/bin/splitbrain')).toBe(top)
  expect(elsewhere('/home/ann/.npm/_npx/1f/node_modules/.bin/splitbrain')).toBe(`npx ${top}`)
  expect(elsewhere('/home/ann/work/node_modules/.bin/splitbrain')).toBe('node /home/ann/work/node_modules/.bin/splitbrain top --lab 4711')
})

it('in a program that uses the package, and in words that are no command, nothing changes', () => {
  expect(from('/home/ann/test.js')).toBe(top)
  expect(commandHint('run splitbrain top')).toBe('run splitbrain top')
})

it('below examples stands how the word is typed here, where it is no command', () => {
  const here = (script: string): string => invocationNote({ script, folder: '/home/ann/clone', path: '/usr/local/bin' })
  expect(here('/home/ann/clone/bin/splitbrain.js')).toBe('\nHere you type node bin/splitbrain.js instead of splitbrain.')
  expect(here('/usr/local/bin/splitbrain')).toBe('')
})
