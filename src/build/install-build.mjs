// Installs a finished build into `dist/` atomically, while other processes run or build. An installed build is immutable:
//
//   dist/api.js: one line, replaced atomically: export * from './build-1f0c…/api.mjs'
//   dist/build-1f0c…/: all files of that build, so a running process can still load its chunks
//
// A replaced build is kept for a day, for labs that still run from it.
import { createHash, randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'

const KEPT_MS = 24 * 3_600_000

/** Creates a folder to build in. It is inside `dist/`, so that it can be renamed atomically. */
export function draftFolder(dist) {
  const draft = join(dist, `draft-${drawn()}`)
  mkdirSync(draft, { recursive: true })
  return draft
}

/**
 * Installs the draft and returns the build's folder. `entries` get a pointer file in `dist/` (`api.js` for `api.mjs`); `copies` are copied
 * there.
 */
export function publish({ dist, draft, entries: built, copies = [], nowMs = Date.now(), keptMs = KEPT_MS }) {
  const entries = built.map(nameInDist)
  const name = `build-${fingerprint(draft)}`
  const folder = join(dist, name)
  const before = currentBuild(dist, entries[0])
  try {
    renameSync(draft, folder)
  } catch (error) {
    // An identical build exists already, possibly from a concurrent process.
    if (!existsSync(folder)) throw error
    rmSync(draft, { recursive: true, force: true })
  }
  const now = new Date(nowMs)
  for (const used of [folder, before]) if (used !== null && existsSync(used)) utimesSync(used, now, now)
  for (const entry of built) replace(join(dist, nameInDist(entry)), pointer(entry, name))
  for (const file of copies) replace(join(dist, file), readFileSync(join(folder, file)))
  // Make `npm pack` include only the newest build and its pointer files.
  const packed = [...entries, ...copies].map((file) => file.split('/')[0])
  const included = [...new Set(packed), name].map((file) => `!/${file}`)
  // The code cache is valid only for one path and one version of Node, so it is not packed.
  const excluded = [...copies, 'code-cache'].map((file) => `/${name}/${file}`)
  replace(join(dist, '.npmignore'), ['/*', ...included, ...excluded].join('\n'))
  clear(dist, new Set([...packed, name, '.npmignore']), nowMs - keptMs)
  return folder
}

/** Returns a random file name suffix. A pid would not be unique among containers that share the folder. */
function drawn() {
  return randomBytes(4).toString('hex')
}

/** Hashes all file names and contents, so that identical builds get the same folder. */
function fingerprint(folder) {
  const hash = createHash('sha256')
  for (const file of filesIn(folder))
    hash
      .update(`${relative(folder, file)}\0`)
      .update(readFileSync(file))
      .update('\0')
  return hash.digest('hex').slice(0, 12)
}

function filesIn(folder) {
  const entries = readdirSync(folder, { withFileTypes: true, recursive: true })
  return entries
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .sort()
}

const nameInDist = (entry) => entry.replace(/\.mjs$/, '.js')

function pointer(entry, build) {
  const target = `${'../'.repeat(entry.split('/').length - 1) || './'}${build}/${entry}`
  return entry.endsWith('.cjs') ? `module.exports = require('${target}')\n` : `export * from '${target}'\n`
}

function currentBuild(dist, entry) {
  const file = join(dist, entry)
  const name = existsSync(file) ? /build-\w+/.exec(readFileSync(file, 'utf8').slice(0, 200))?.[0] : undefined
  return name === undefined ? null : join(dist, name)
}

/** Replaces a file atomically. */
export function replace(file, content) {
  mkdirSync(dirname(file), { recursive: true })
  const whole = `${file}.${drawn()}`
  writeFileSync(whole, content)
  renameSync(whole, file)
}

/** Removes old builds, abandoned drafts and other stale files from `dist/`. */
function clear(dist, kept, beforeMs) {
  for (const name of readdirSync(dist)) {
    const path = join(dist, name)
    if (!kept.has(name) && (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? beforeMs) < beforeMs)
      rmSync(path, { recursive: true, force: true })
  }
}
