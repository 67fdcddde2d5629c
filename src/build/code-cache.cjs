// V8's code cache for the chunks of one build, with one file for each chunk. `npm run build` writes it into the build's folder. The packed
// package has none, so an installed copy keeps its own in the user's state folder. This file is bundled into the chunk loader.
const { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } = require('node:fs')
const { dirname } = require('node:path')
const { crc32 } = require('node:zlib')
const { stateFolder } = require('../util/io/state-folder.ts')

/** A cache entry is a checksum followed by V8's data. */
const CHECKSUM_BYTES = 4
/**
 * The entry of a larger chunk has only its top-level code. Such a chunk holds several modes or a library, of which a run calls so small a
 * part that compiling it on demand is faster than loading all functions.
 */
const MAX_PRECOMPILED_BYTES = 200_000
/** Limit on the caches in the state folder. Each build, installation path and version of Node has its own, of at most 15 MB. */
const MAX_USER_CACHES = 4

/**
 * Returns the name of a build's cache. The path is part of it, because V8's data holds paths for stack traces. So is Node's version: V8
 * checks its own version and flags, but two releases of Node can patch the same V8 version differently.
 */
function cacheName(buildFolder) {
  return `${process.version}-${process.arch}-${crc32(buildFolder).toString(16)}`
}

const builtCacheFolder = (buildFolder) => `${buildFolder}/code-cache/${cacheName(buildFolder)}`
const userCacheFolder = (buildFolder) => `${stateFolder(process.env)}/code-cache/${cacheName(buildFolder)}`

/** Returns the folder of the cache to read, or null if there is none. */
function findCacheFolder(buildFolder) {
  try {
    if (existsSync(builtCacheFolder(buildFolder))) return builtCacheFolder(buildFolder)
    const folder = userCacheFolder(buildFolder)
    return isPrivate(folder) ? folder : null
  } catch {
    // The folder is missing.
    return null
  }
}

/** Whether only this user can write to the folder. A cache is executable code, so that of another user must not run, as under `sudo`. */
function isPrivate(folder) {
  const { uid, mode } = statSync(folder)
  return uid === process.geteuid() && (mode & 0o022) === 0
}

/** Creates the build's cache folder in the state folder, and removes the least recently written others. Throws if it cannot be used. */
function openUserCache(buildFolder) {
  const folder = userCacheFolder(buildFolder)
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  if (!isPrivate(folder)) throw new Error(`another user can write to ${folder}`)
  const others = readdirSync(dirname(folder))
    .map((name) => `${dirname(folder)}/${name}`)
    .filter((path) => path !== folder)
    .sort((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs)
  for (const path of others.slice(MAX_USER_CACHES - 1)) rmSync(path, { recursive: true, force: true })
  return folder
}

/** Returns V8's data for a chunk, or undefined if its entry is missing, damaged or made from another source. */
function readEntry(folder, chunk) {
  try {
    const entry = readFileSync(`${folder}/${chunk.name}.bin`)
    const data = entry.subarray(CHECKSUM_BYTES)
    return entry.readUInt32LE(0) === checksum(chunk, data) ? data : undefined
  } catch {
    return undefined
  }
}

/** Writes a chunk's entry atomically. `compile` compiles the chunk and returns its `vm.Script`. */
function writeEntry(folder, chunk, compile) {
  // These modules are loaded here, so that a process that only reads the cache does not pay for them.
  const { setFlagsFromString } = require('node:v8')
  const { writeFileAtomically } = require('../util/io/atomic-write.ts')
  // V8 normally compiles a function at its first call, which would leave nearly all functions out of the cache.
  if (chunk.source.length <= MAX_PRECOMPILED_BYTES) setFlagsFromString('--no-lazy')
  const script = compile()
  setFlagsFromString('--lazy')
  const data = script.createCachedData()
  const header = Buffer.alloc(CHECKSUM_BYTES)
  header.writeUInt32LE(checksum(chunk, data))
  writeFileAtomically(`${folder}/${chunk.name}.bin`, Buffer.concat([header, data]))
}

/** V8 compares only the length of the source, and can crash on damaged data, so the checksum covers both, and the chunk's path. */
function checksum({ filename, source }, data) {
  return crc32(data, crc32(source, crc32(filename)))
}

module.exports = { builtCacheFolder, findCacheFolder, openUserCache, readEntry, writeEntry }
