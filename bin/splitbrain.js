#!/usr/bin/env node
// Checks what it runs on before loading anything newer than itself, so that an old Node says one sentence and not a syntax error.
// The package.json beside this file makes it CommonJS, which Node starts faster than an ES module.

function leave(code, sentence) {
  console.error(`splitbrain: ${sentence}`)
  process.exit(code)
}

/** Returns advice that works even if npm's scripts are switched off. An installed package has no build script, so it cannot build itself. */
function howToBuild() {
  const root = require('node:path').dirname(__dirname)
  return require('node:fs').existsSync(`${root}/src/build`)
    ? `Run "npm ci && npm run build" in ${root}`
    : 'npm does not build it if scripts are switched off. In a clone, run "npm ci && npm run build && npm pack", and install the packed file'
}

function loadCli() {
  try {
    return require('../dist/cli.cjs')
  } catch (error) {
    return leave(3, error.code === 'MODULE_NOT_FOUND' ? `dist/ is missing. ${howToBuild()}` : error.message)
  }
}

function launch(version, platform) {
  if (Number.parseInt(version, 10) < 26) leave(3, `needs Node 26 or newer; this is Node ${version}`)
  if (platform === 'win32') leave(3, 'native Windows cannot stop and continue processes; use WSL')
  loadCli().launch(process.argv.slice(2))
}

launch(process.versions.node, process.platform)
