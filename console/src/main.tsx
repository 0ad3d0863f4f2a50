import "uplot/dist/uPlot.min.css";
import "./style/base.css";
import "./style/shell.css";
import "./style/parts.css";
import "./style/cards.css";
import "./style/keys.css";
import "./style/pages.css";
import { render } from "preact";
import { keepToken } from "./api.ts";
import { followLinks } from "./router.ts";
import { Shell } from "./Shell.tsx";

keepToken();
followLinks();
render(<Shell />, document.body);
