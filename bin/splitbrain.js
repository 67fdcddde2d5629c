#!/usr/bin/env node
// Checks what it runs on before loading anything newer than itself, so that an old Node says one sentence and not a syntax error.
// The package.json beside this file makes it CommonJS, which Node starts faster than an ES module.

function leave(code, sentence) {
  console.error(`splitbrain: ${sentence}`)
  process.exit(code)
}

function loadCli() {
  try {
    return require('../dist/cli.cjs')
  } catch (error) {
    return leave(3, error.code === 'MODULE_NOT_FOUND' ? 'dist/ is missing; run npm run build' : error.message)
  }
}

function launch(version, platform) {
  if (Number.parseInt(version, 10) < 26) leave(3, `needs Node 26 or newer; this is Node ${version}`)
  if (platform === 'win32') leave(3, 'native Windows cannot stop and continue processes; use WSL')
  loadCli().launch(process.argv.slice(2))
}

launch(process.versions.node, process.platform)
