/** Lets a test depend on a program that a developer's machine may not have. `runner/programs.mjs` decides between a skip and a failure. */
import { existsSync, readdirSync } from 'node:fs'
import { createRequire } from 'node:module'
import { delimiter, join } from 'node:path'
import { describe, it, type TestContext, TestRunner } from 'vitest'
import { findChromium } from '../src/bench/page/chromium.ts'
import { condaFolderOf, describeMissing, type INSTALL, isRequired } from './harness/programs.mjs'

export type Program = keyof typeof INSTALL

const SERVERS = ['etcd', 'redis', 'postgres', 'nats', 'galera', 'rabbitmq', 'zookeeper', 'redis8', 'valkey'] as const
export type ServerName = (typeof SERVERS)[number]
export const isServerName = (name: string): name is ServerName => SERVERS.includes(name as ServerName)

const DEBIAN_POSTGRES = '/usr/lib/postgresql'

function isOnPath(name: string): boolean {
  const versions = existsSync(DEBIAN_POSTGRES) ? readdirSync(DEBIAN_POSTGRES) : []
  const folders = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin', ...versions.map((one) => join(DEBIAN_POSTGRES, one, 'bin'))]
  return folders.some((folder) => existsSync(join(folder, name)))
}

/** node-pty throws while it loads if npm had no prebuilt binary for this system. */
function canLoadPty(): boolean {
  try {
    createRequire(import.meta.url)('@lydell/node-pty')
    return true
  } catch {
    return false
  }
}

/** The variable `FIREFOX` names a program in another place. */
export function findFirefox(): string | undefined {
  const places = [process.env.FIREFOX, '/usr/bin/firefox-esr', '/usr/bin/firefox']
  return places.find((path) => path !== undefined && existsSync(path))
}

/** Every other program is an executable of its own name. */
const FINDERS: Partial<Record<Program, () => boolean>> = {
  redis: () => isOnPath('redis-server') || isOnPath('valkey-server'),
  redis8: () => existsSync(join(condaFolderOf('redis8'), 'redis-server')),
  valkey: () => existsSync(join(condaFolderOf('valkey'), 'valkey-server')),
  nats: () => isOnPath('nats-server'),
  galera: () => isOnPath('mariadbd') && isOnPath('rsync') && existsSync('/usr/lib/galera/libgalera_smm.so'),
  mongodb: () => isOnPath('mongod'),
  nomad: () => isOnPath('nomad'),
  vault: () => isOnPath('vault'),
  rabbitmq: () => isOnPath('rabbitmq-server') && existsSync(join(import.meta.dirname, '../examples/rabbitmq/node_modules')),
  zookeeper: () => existsSync('/usr/share/java/zookeeper.jar') && isOnPath('javac') && isOnPath('cc'),
  chromium: () => findChromium() !== undefined,
  firefox: () => findFirefox() !== undefined,
  'node-pty': canLoadPty,
  sqlalchemy: () => ['sqlalchemy', 'psycopg2'].every((name) => existsSync(`/usr/lib/python3/dist-packages/${name}`)),
  'recipe-libraries': () => existsSync(join(import.meta.dirname, '../.ci/recipe-libraries/node_modules')),
  'example-libraries': () => existsSync(join(import.meta.dirname, '../examples/libraries/node_modules')),
}

const isInstalled = (program: Program): boolean => FINDERS[program]?.() ?? isOnPath(program)

/** Skips or fails the running test if `program` is missing. A concurrent test must pass its own context. */
export function needs(program: Program, context: TestContext = TestRunner.getCurrentTest()?.context): void {
  if (isInstalled(program)) return
  if (isRequired(program)) throw new Error(`${describeMissing(program)}, and SPLITBRAIN_REQUIRE_SERVERS=1 forbids a skip`)
  context.task.meta.missing = program
  context.skip(describeMissing(program))
}

/** Like `describe`, for tests and hooks that all need `program`. */
export function describeWith(program: Program, title: string, body: () => void): void {
  // Real servers need Linux, so elsewhere there is nothing to install.
  if (isServerName(program) && process.platform !== 'linux') describe(title, { skip: true }, body)
  else if (isInstalled(program)) describe(title, body)
  else if (isRequired(program)) it(title, (context) => needs(program, context))
  else describe(`${title}: ${describeMissing(program)}`, { skip: true, meta: { missing: program } }, body)
}
