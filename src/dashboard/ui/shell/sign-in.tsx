import { useState } from "preact/hooks";
import { signIn } from "../session.ts";

export function SignIn({ why }: { readonly why: string }) {
  const [token, setToken] = useState("");
  return (
    <main class="sign-in">
      <h1>Trimast</h1>
      <p role="status">{why}</p>
      <pre>npx trimast dashboard</pre>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          void signIn({ token: token.trim() });
        }}
      >
        <label for="token">Or a bearer token of the API, such as kubectl create token NAME prints</label>
        <input id="token" type="password" autocomplete="off" value={token} onInput={(event) => setToken(event.currentTarget.value)} />
        <button type="submit" disabled={token.trim() === ""}>
          Sign in
        </button>
      </form>
    </main>
  );
}
