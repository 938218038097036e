// API requests that are authenticated with the customer token stored in this browser.
import { Problem, apiRequest, type ApiResponse, type RequestOptions } from './api';
import { store } from './storage';

// Sends the request with the stored token, if any. If the server rejects the token, deletes it and
// repeats the request anonymously.
export async function customerRequest<T>(path: string, options: RequestOptions = {}): Promise<ApiResponse<T>> {
  const { token } = store.read();
  if (!token) return apiRequest<T>(path, options);
  try {
    return await apiRequest<T>(path, { ...options, headers: { ...options.headers, Authorization: `Bearer ${token}` } });
  } catch (problem) {
    if (!(problem instanceof Problem && problem.code === 'customer_token_invalid')) throw problem;
    store.change((state) => ({ ...state, token: undefined }));
    return apiRequest<T>(path, options);
  }
}
