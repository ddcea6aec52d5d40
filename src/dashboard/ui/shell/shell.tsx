import { useEffect } from "preact/hooks";
import type { About } from "../../server/feed/index.ts";
import { feed } from "../feed.ts";
import mark from "../icon.svg?no-inline";
import { PAGES, pageAt } from "../pages.ts";
import { Icon } from "../parts/icon.tsx";
import { Lazy } from "../parts/lazy.tsx";
import { Notices } from "../parts/notices.tsx";
import { readValue, useJson } from "../parts/read.ts";
import { linkTo, route } from "../route.ts";
import { session, signOut } from "../session.ts";
import { clusterInfo } from "./about.ts";
import { Health } from "./health.tsx";
import { useKeys } from "./keys.ts";
import { Palette } from "./palette.tsx";
import { SignIn } from "./sign-in.tsx";

export function Shell() {
  const { value } = session;
  if (value.kind === "opening") return null;
  return value.kind === "closed" ? <SignIn why={value.why} /> : <Frame />;
}

function Frame() {
  useEffect(() => feed.start(), []);
  const about = readValue(useJson<About>("/trimast/about", { refreshMs: "never" })[0]);
  useEffect(() => {
    clusterInfo.value = about;
  }, [about]);
  useKeys();
  const { rest } = route.value;
  const page = pageAt(route.value.path);
  useEffect(() => {
    document.title = `${page.title} · Trimast`;
  }, [page]);
  // On a phone the pages scroll sideways.
  useEffect(() => void document.querySelector("header [aria-current]")?.scrollIntoView({ block: "nearest", inline: "center" }), [page]);
  return (
    <div class="frame">
      <button type="button" class="skip" onClick={() => document.getElementById("content")?.focus()}>
        To the content
      </button>
      <header>
        <div class="name">
          <img src={mark} alt="" width="26" height="26" />
          <b class="wide">Trimast</b>
          <span class="cluster" title="The cluster's name">
            {clusterInfo.value?.name}
          </span>
        </div>
        <nav aria-label="Pages">
          {PAGES.map((p) => (
            <a key={p.path} href={linkTo(p.path)} aria-current={p === page ? "page" : undefined} title={`${p.about} (g ${p.key})`}>
              <Icon name={p.path} />
              {p.title}
            </a>
          ))}
        </nav>
        <Palette />
        <Health />
        <button type="button" class="quiet" title="Sign out" aria-label="Sign out" onClick={() => void signOut()}>
          <Icon name="leave" />
        </button>
      </header>
      <main id="content" tabIndex={-1}>
        <Lazy name={page.path} load={async () => (await page.load()).Page} props={{ rest }} />
      </main>
      <Notices />
    </div>
  );
}
