/// A file of the console. They are in the program, so that it is all that must be installed.
struct ConsoleAsset {
  let type: String
  let text: String

  static let all = [
    "/console/style.css": ConsoleAsset(type: "text/css; charset=utf-8", text: style),
    "/console/refresh.js": ConsoleAsset(type: "text/javascript; charset=utf-8", text: script),
    "/console/icon.svg": ConsoleAsset(type: "image/svg+xml", text: icon),
  ]

  private static let icon = """
    <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16" fill="#3b6fe0">
    <circle cx="8" cy="4" r="3"/><circle cx="4" cy="12" r="3"/><circle cx="12" cy="12" r="3"/></svg>
    """

  private static let script = """
    "use strict";
    const live = document.getElementById("live");
    const stale = document.getElementById("stale");

    // The page stays as it is while somebody types, tabs through it, or has selected text.
    function isInUse(main) {
      const focused = document.activeElement;
      return (main.contains(focused) && focused.matches(":focus-visible"))
        || !getSelection().isCollapsed;
    }

    async function refresh() {
      const main = document.getElementById("main");
      if (document.hidden || !live.control.checked || isInUse(main)) return;
      const address = location.origin + location.pathname + location.search;
      const answer = await fetch(address, { signal: AbortSignal.timeout(10000) });
      const page = new DOMParser().parseFromString(await answer.text(), "text/html");
      const next = page.getElementById("main");
      stale.hidden = next !== null || answer.status === 401;
      document.getElementById("refused").hidden = answer.status !== 401;
      if (next === null || next.innerHTML === main.innerHTML || isInUse(main)) return;
      const scrolled = [...main.querySelectorAll(".rows")].map((rows) => rows.scrollLeft);
      main.replaceWith(next);
      next.querySelectorAll(".rows").forEach((rows, place) => rows.scrollLeft = scrolled[place]);
    }

    function loop() {
      setTimeout(() => refresh().catch(() => stale.hidden = false).finally(loop), 2000);
    }

    live.hidden = document.getElementById("main").dataset.refresh !== "true";
    if (!live.hidden) loop();
    """

  private static let style = """
    :root { color-scheme: light dark; --page: #f4f5f8; --card: #fff; --text: #1b2230;
      --soft: #5b6577; --line: #dfe3ea; --link: #2456c4;
      --good: #17703f; --busy: #2456c4; --warn: #8a5500; --bad: #b3261e }
    @media (prefers-color-scheme: dark) {
      :root { --page: #10141b; --card: #191f2a; --text: #e4e8f0; --soft: #9aa5b8; --line: #2c3546;
        --link: #8db1ff; --good: #5fd196; --busy: #8db1ff; --warn: #f2bb5c; --bad: #ff8f87 } }
    .good { --tone: var(--good) } .busy { --tone: var(--busy) }
    .warn { --tone: var(--warn) } .bad { --tone: var(--bad) }
    .good, .busy, .warn, .bad { --tint: color-mix(in srgb, var(--tone) 13%, var(--card)) }
    * { box-sizing: border-box } [hidden] { display: none !important }
    body { margin: 0; background: var(--page); color: var(--text);
      font: 15px/1.5 system-ui, sans-serif; font-variant-numeric: tabular-nums }
    a { color: var(--link); text-underline-offset: 3px;
      text-decoration-color: color-mix(in srgb, currentColor 35%, transparent) }
    :focus-visible { outline: 2px solid var(--link); outline-offset: 2px }
    .skip { position: absolute; top: -4rem; padding: .6rem; background: var(--card) }
    .skip:focus { top: 0 }
    header { display: flex; flex-wrap: wrap; align-items: center; gap: 0 2rem;
      padding: 0 max(1rem, 50% - 36rem); background: var(--card);
      border-bottom: 1px solid var(--line) }
    header b { padding: .8rem 0 .8rem 1.6rem; font-size: 1.05rem;
      background: url(icon.svg) 0 50% / 1.1rem no-repeat }
    nav { display: flex; flex-wrap: wrap; gap: 0 1.5rem }
    nav a { padding: .85rem 0 calc(.85rem - 2px); color: var(--soft); text-decoration: none;
      border-bottom: 2px solid transparent }
    nav a[aria-current] { color: var(--text); font-weight: 600; border-color: var(--link) }
    #live { margin-left: auto; color: var(--soft); font-size: .9rem }
    main { max-width: 74rem; margin: auto; padding: 0 1rem 2rem }
    h1 { margin: 1.4rem 0 1rem; font-size: 1.5rem; overflow-wrap: anywhere }
    h2 { margin: 0 0 .7rem; font-size: 1rem }
    h3, dt, th { margin: 0; color: var(--soft); font-size: .8rem; font-weight: 600 }
    section, .findings, .totals dl div { background: var(--card); border: 1px solid var(--line);
      border-radius: 10px }
    section { margin: 1rem 0; padding: 1rem 1.2rem; overflow-wrap: anywhere }
    section p, section ul { margin: .6rem 0 0 }
    i { font-style: normal; font-weight: 700; margin-right: .4em; color: var(--tone) }
    .verdict { margin: 0 0 1rem; padding: .9rem 1.2rem; border-radius: 10px; font-weight: 600;
      font-size: 1.1rem; background: var(--tint); border: 1px solid var(--tone) }
    .verdict small { display: block; font-size: .95rem; font-weight: 400; overflow-wrap: anywhere }
    #stale, #refused { margin: 1rem }
    .findings { margin: 0 0 1rem; padding: 0; list-style: none }
    .findings li { display: flex; flex-wrap: wrap; align-items: baseline; gap: .3rem;
      padding: .6rem 1.2rem; overflow-wrap: anywhere }
    .findings li + li { border-top: 1px solid var(--line) }
    .findings i { width: .8rem; text-align: center } .findings span { flex: 1 1 14rem }
    code { padding: .1rem .4rem; border-radius: 5px; background: var(--page);
      font: .85rem ui-monospace, monospace; user-select: all }
    pre { margin: 0; font: .85rem ui-monospace, monospace; white-space: pre-wrap }
    dl { display: flex; flex-wrap: wrap; gap: .8rem 2.5rem; margin: 0 } dd { margin: 0 }
    .totals dl { gap: .8rem } .totals dl div { flex: 1 1 8rem; padding: .8rem 1.2rem }
    .totals time { white-space: nowrap }
    .totals dd { font-size: 1.5rem; font-weight: 600 } .totals a { color: inherit }
    .remedy { padding: .7rem 0; border-top: 1px solid var(--line) }
    .remedy dl { display: grid; gap: .3rem } h2 .badge, h2 code { font-weight: 400 }
    .remedy dl div { display: grid; grid-template-columns: 5.5rem 1fr; align-items: baseline }
    .links { display: flex; flex-wrap: wrap; gap: 0 1.2rem } .remedy code { display: inline-block }
    .badge { display: inline-block; padding: 0 .6rem; border-radius: .8rem; font-size: .85rem;
      color: var(--tone); background: var(--tint); width: max-content; max-width: 24rem }
    .rows { overflow-x: auto } table { width: 100%; border-collapse: collapse }
    th, td { padding: .45rem 1.2rem .45rem 0; text-align: left; vertical-align: baseline }
    td { border-top: 1px solid var(--line); overflow-wrap: break-word }
    th, time, td code, td .size, td:first-child { white-space: nowrap }
    td .what { display: block; min-width: 15rem }
    td .stored { display: block; min-width: 8rem; white-space: normal; overflow-wrap: anywhere }
    .note, footer { color: var(--soft); font-size: .85rem } footer { overflow-wrap: anywhere }
    form { display: flex; flex-wrap: wrap; align-items: end; gap: .7rem; margin: 0 0 .8rem }
    form label { display: grid; color: var(--soft); font-size: .8rem }
    form input, button { padding: .35rem .7rem; font: .95rem system-ui; color: var(--text);
      background: var(--page); border: 1px solid var(--soft); border-radius: 6px }
    progress { vertical-align: middle; accent-color: var(--link) }
    .map { display: flex; flex-wrap: wrap; gap: 1rem 2rem } .map > div { flex: 1 1 14rem }
    .map p { display: flex; flex-wrap: wrap; align-items: end; margin: .3rem 0 0 }
    .map a { border: 1px solid var(--tone); background: var(--tint); text-decoration: none }
    .s0 { --load: 0 } .s1 { --load: 1 } .s2 { --load: 2 } .s3 { --load: 3 }
    .tiles p { gap: .6rem } .tiles b { display: block; color: var(--text); font-size: 1rem }
    .tiles a { min-width: calc(6rem + var(--load) * 1.2rem); padding: .5rem .8rem;
      min-height: calc(3.2rem + var(--load) * .45rem); border-radius: 8px; color: var(--soft);
      font-size: .85rem }
    .dots p { gap: 3px } .dots i { margin: 0 }
    .dots a { display: grid; place-content: center; width: calc(10px + var(--load) * 3px);
      aspect-ratio: 1; border-radius: 4px; font-size: 11px; line-height: 0 }
    .bar { display: block; width: 100% }
    .bar rect { fill: color-mix(in srgb, var(--tone) 28%, var(--card)); stroke: var(--card);
      stroke-width: 2; rx: 5px }
    .bar a:hover rect, .bar a:focus rect { stroke: var(--link) }
    .bar text { fill: var(--text); text-anchor: middle; font-size: .85rem }
    @media (max-width: 40rem) {
      nav { order: 1; width: 100%; justify-content: space-between; gap: 0 .3rem; font-size: .75rem }
      form label { flex: 1 1 40%; min-width: 0 } form input { width: 100% }
      section { padding: .8rem } table { min-width: 32rem } }
    """
}
