import { useSignalEffect } from "@preact/signals";
import type { ComponentType } from "preact";
import { useEffect, useState } from "preact/hooks";
import { feed } from "../feed.js";
import mark from "../icon.svg?no-inline";
import { PAGES, type PageProps, pageAt } from "../pages.js";
import { Icon } from "../parts/icon.jsx";
import { Notices } from "../parts/notices.jsx";
import { linkTo, route } from "../route.js";
import { session, signOut } from "../session.js";
import { clusterInfo, fetchClusterInfo } from "./about.js";
import { Health } from "./health.jsx";
import { useKeys } from "./keys.js";
import { Palette } from "./palette.jsx";
import { SignIn } from "./sign-in.jsx";

export function Shell() {
  const { value } = session;
  if (value.kind === "opening") return null;
  return value.kind === "closed" ? <SignIn why={value.why} /> : <Frame />;
}

function Frame() {
  useEffect(() => feed.start(), []);
  useEffect(fetchClusterInfo, []);
  useKeys();
  const { rest } = route.value;
  const page = pageAt(route.value.path);
  // On a phone the pages scroll sideways.
  useEffect(() => void document.querySelector("header [aria-current]")?.scrollIntoView({ block: "nearest", inline: "center" }), [page]);
  return (
    <div class="frame">
      <a class="skip" href="#content">
        To the content
      </a>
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
        <Loaded rest={rest} />
      </main>
      <Notices />
    </div>
  );
}

/** Pages are loaded when they are first opened. */
function Loaded({ rest }: PageProps) {
  const [shown, show] = useState<{ readonly path: string; readonly Page: ComponentType<PageProps> }>();
  const [broken, setBroken] = useState("");
  useSignalEffect(() => {
    const { path, title, load } = pageAt(route.value.path);
    document.title = `${title} · Trimast`;
    load().then(
      ({ Page }) => pageAt(route.value.path).path === path && show({ path, Page }),
      () => setBroken("This part of the page could not be loaded: reload it when a master answers."),
    );
  });
  if (broken !== "") return <p role="alert">{broken}</p>;
  return shown === undefined ? null : <shown.Page key={shown.path} rest={rest} />;
}
