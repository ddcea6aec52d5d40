import { render } from "preact";
import { startSession } from "./session.ts";
import { Shell } from "./shell/shell.tsx";
import "./style.css";

startSession();
render(<Shell />, document.getElementById("page") as HTMLElement);
