import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { lessonNameOf } from '../../src/course/lessons/catalogue.ts'
import { loadMode } from '../../src/modes/load-mode.ts'
import { newApplications } from '../../src/scaffolding/new-applications.ts'
import { newExercise } from '../../src/scaffolding/new-exercise.ts'
import { newProtocol } from '../../src/scaffolding/new-protocol.ts'
import { freshFolder } from '../lab/real-lab.ts'
import { papers } from '../marking/submission-fixtures.ts'

test.each(['mine.ts', 'mine.mjs'])('the template %s loads, and has its bug', async (name) => {
  const file = join(freshFolder(), name)
  expect(newProtocol(file).join('\n')).toContain(`splitbrain explore --mode ${file}`)
  expect((await loadMode(file)).bugs.map((bug) => bug.name)).toEqual(['answer-early'])
})

test('the declarations are written only where the package is not installed, and nothing is overwritten', () => {
  const folder = freshFolder()
  const declarations = join(folder, 'splitbrain-protocol.d.ts')
  expect(newProtocol(join(folder, 'a.ts'))[1]).toContain(`wrote ${declarations}`)
  expect(readFileSync(join(folder, 'a.ts'), 'utf8')).toMatch(/^\/\/\/ <reference path="\.\/splitbrain-protocol\.d\.ts" \/>\n/)
  expect(readFileSync(declarations, 'utf8')).toMatch(/^declare module 'splitbrain\/protocol' \{[\s\S]*export function protocol/)
  writeFileSync(declarations, 'mine')
  newProtocol(join(folder, 'b.ts'))
  expect(readFileSync(declarations, 'utf8')).toBe('mine')
  expect(() => newProtocol(join(folder, 'b.ts'))).toThrow('already exists')
  expect(() => newProtocol(join(folder, 'c.py'))).toThrow('a TypeScript or JavaScript file')

  const project = freshFolder()
  mkdirSync(join(project, 'node_modules'))
  symlinkSync(process.cwd(), join(project, 'node_modules/splitbrain'))
  newProtocol(join(project, 'a.ts'))
  expect(readdirSync(project).sort()).toEqual(['a.ts', 'node_modules'])
  expect(readFileSync(join(project, 'a.ts'), 'utf8')).not.toContain('<reference')
})

test('a handout omits the solution, its labs run the skeleton, and nothing is written on a file name conflict', () => {
  const source = papers({ 'rules.ts': '', 'skeleton.ts': '', 'solution.ts': '', 'labs/one.md': '---\nmode: ../solution.ts\n---\n' })
  const target = join(freshFolder(), 'work')
  newExercise(source, target)
  expect(readdirSync(target).sort()).toEqual(['labs', 'rules.ts', 'skeleton.ts', 'splitbrain-protocol.d.ts'])
  expect(readFileSync(join(target, 'labs/one.md'), 'utf8')).toContain('mode: ../skeleton.ts')
  const used = papers({ 'skeleton.ts': 'my work' })
  expect(() => newExercise(source, used)).toThrow('skeleton.ts already exists')
  expect(existsSync(join(used, 'rules.ts'))).toBe(false)
  expect(() => newExercise('nothing', target)).toThrow('there is no exercise "nothing"')
})

test('the applications are copied without their libraries, and nothing is written on a file name conflict', () => {
  const target = join(freshFolder(), 'shop')
  newApplications(target)
  expect(readdirSync(target)).toEqual(expect.arrayContaining(['package.json', 'package-lock.json', 'pg-pool.md', 'pg-pool.mjs']))
  expect(readdirSync(target)).not.toContain('node_modules')
  const used = papers({ 'package.json': 'mine' })
  expect(() => newApplications(used)).toThrow('package.json already exists')
  expect(readdirSync(used)).toEqual(['package.json'])
  expect(() => newApplications(join(used, 'package.json'))).toThrow('is a file')
})

test('a copied lesson counts for the progress until it is changed', () => {
  const text = readFileSync('labs/applications/pg-pool.md', 'utf8')
  expect(lessonNameOf({ file: '/shop/pg-pool.md', text })).toBe('applications/pg-pool')
  expect(lessonNameOf({ file: '/shop/pg-pool.md', text: `${text}more` })).toBeNull()
})
