// API requests that are authenticated with the customer token stored in this browser.
import { Problem, ask, type Answer, type Question } from './api';
import { kept } from './storage';

// Sends the request with the stored token, if any. If the server rejects the token, deletes it and
// repeats the request anonymously.
export async function askAsCustomer<T>(path: string, question: Question = {}): Promise<Answer<T>> {
  const { token } = kept.read();
  if (!token) return ask<T>(path, question);
  try {
    return await ask<T>(path, { ...question, headers: { ...question.headers, Authorization: `Bearer ${token}` } });
  } catch (problem) {
    if (!(problem instanceof Problem && problem.code === 'customer_token_invalid')) throw problem;
    kept.change((all) => ({ ...all, token: undefined }));
    return ask<T>(path, question);
  }
}
